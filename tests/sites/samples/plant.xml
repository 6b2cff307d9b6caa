<?xml version="1.0" encoding="UTF-8"?>
<model version="7.0.0" name="plant">
  <point name="P 1" positionX="0" positionY="0" positionZ="0" vehicleOrientationAngle="90" type="HALT_POSITION"/>
  <point name="P2" positionX="5250" positionY="0" positionZ="0" vehicleOrientationAngle="NaN" type="HALT_POSITION"/>
  <point name="P3" positionX="5250" positionY="-6000" positionZ="0" type="HALT_POSITION"/>
  <point name="P4" positionX="0" positionY="-6000" positionZ="0" type="PARK_POSITION"/>
  <path name="12" sourcePoint="P 1" destinationPoint="P2" maxVelocity="1000" maxReverseVelocity="300" locked="false"/>
  <path name="23" sourcePoint="P2" destinationPoint="P3" maxVelocity="500" maxReverseVelocity="0" locked="false"/>
  <path name="43" sourcePoint="P4" destinationPoint="P3" maxVelocity="0" maxReverseVelocity="500" locked="false"/>
  <path name="41" sourcePoint="P4" destinationPoint="P 1" maxVelocity="500" maxReverseVelocity="0" locked="false"/>
  <path name="13" sourcePoint="P 1" destinationPoint="P3" maxVelocity="500" maxReverseVelocity="0" locked="true"/>
  <locationType name="Charger"><allowedOperation name="CHARGE"/></locationType>
  <locationType name="Transfer"><allowedOperation name="Discharge cargo"/></locationType>
  <location name="Socket" type="Charger"><link point="P 1"/></location>
  <location name="Goods in" type="Transfer"><link point="P2"/></location>
  <block name="Corner" type="SINGLE_VEHICLE_ONLY"><member name="23"/></block>
</model>
