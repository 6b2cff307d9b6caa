# An array that a model takes or gives, with its name and its exact element type.

string name                   # of the model's input or output; empty: the input at this position
string dtype                  # bool, int8 to int64, uint8 to uint64, float16, float32 or float64
uint32[] shape                # sizes of its dimensions; empty: a scalar
uint8[] data                  # little-endian elements; the last dimension changes fastest
