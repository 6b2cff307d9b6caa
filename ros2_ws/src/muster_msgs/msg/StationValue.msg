# A value that a station's equipment has reported.

string name
float64 number                # 1 or 0 for true or false; NaN if the value is no number
string text                   # the value as text
