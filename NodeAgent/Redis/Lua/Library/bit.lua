-- The API of LuaBitOp: operations on 32 bits, with signed results.
local MASK = 0xffffffff

-- Adding 2^52 + 2^51 rounds a float to an integer, and leaves that in the low bits of its mantissa.
local function bits(value, index, name)
  return string.unpack('<I4', string.pack('<d', core.checknumber(value, index, name) + 0x1.8p52))
end

local function signed(x) return ((x & MASK ~ 0x80000000) - 0x80000000) * 1.0 end

local lib = {}

for name, f in pairs {
  tobit = function(x) return x end,
  bnot = function(x) return ~x end,
  bswap = function(x) return (string.unpack('>I4', string.pack('<I4', x))) end,
} do
  lib[name] = function(x) return signed(f(bits(x, 1, name))) end
end

for name, f in pairs {
  band = function(x, y) return x & y end,
  bor = function(x, y) return x | y end,
  bxor = function(x, y) return x ~ y end,
} do
  lib[name] = function(...)
    local values = table.pack(...)
    local result = bits(values[1], 1, name)
    for i = 2, values.n do result = f(result, (bits(values[i], i, name))) end
    return signed(result)
  end
end

for name, f in pairs {
  lshift = function(x, n) return x << n end,
  rshift = function(x, n) return x >> n end,
  arshift = function(x, n) return ((x ~ 0x80000000) - 0x80000000) >> n end,
  rol = function(x, n) return x << n | x >> 32 - n end,
  ror = function(x, n) return x >> n | x << 32 - n end,
} do
  lib[name] = function(x, n) return signed(f(bits(x, 1, name), bits(n, 2, name) & 31)) end
end

function lib.tohex(x, digits)
  digits = digits == nil and 8 or signed(bits(digits, 2, 'tohex'))
  local hex = string.format(digits < 0 and '%08X' or '%08x', (bits(x, 1, 'tohex')))
  return string.sub(hex, 9 - math.min(8, math.abs(digits)))
end

return lib
