-- The math library of Lua 5.1: it accepts numeric strings, and returns only floats.
local checknumber, integer, fail = core.checknumber, core.integer, core.fail
local exp = math.exp

local lib = { pi = math.pi, huge = math.huge }

local unary = {
  log10 = function(x) return math.log(x, 10) end,
  cosh = function(x) return (exp(x) + exp(-x)) / 2 end,
  sinh = function(x) return (exp(x) - exp(-x)) / 2 end,
  tanh = function(x) return 1 - 2 / (exp(2 * x) + 1) end,
}
for name in string.gmatch('abs acos asin atan ceil cos deg exp floor log rad sin sqrt tan', '%a+') do unary[name] = math[name] end
for name, f in pairs(unary) do
  lib[name] = function(x) return f(checknumber(x, 1, name)) * 1.0 end
end

-- In two steps, because 2^exponent alone can overflow where the product does not.
local function scale(x, exponent) return x * 2.0 ^ (exponent // 2) * 2.0 ^ (exponent // 1 - exponent // 2) end

for name, f in pairs { atan2 = math.atan, fmod = math.fmod, mod = math.fmod, ldexp = scale, pow = function(x, y) return x ^ y end } do
  lib[name] = function(x, y) return f(checknumber(x, 1, name), checknumber(y, 2, name)) end
end

for name, f in pairs { max = math.max, min = math.min } do
  lib[name] = function(...)
    local values = table.pack(...)
    local best = checknumber(values[1], 1, name)
    for i = 2, values.n do best = f(best, checknumber(values[i], i, name)) end
    return best
  end
end

function lib.modf(x)
  local whole, fraction = math.modf(checknumber(x, 1, 'modf'))
  return whole * 1.0, fraction
end

function lib.frexp(x)
  x = checknumber(x, 1, 'frexp')
  if x == 0 or x - x ~= 0 then return x, 0.0 end
  local exponent = math.log(math.abs(x), 2) // 1 + 1
  if math.abs(scale(x, -exponent)) < 0.5 then exponent = exponent - 1 end
  return scale(x, -exponent), exponent
end

function lib.random(low, high)
  if low == nil then return math.random() end
  if high == nil then low, high = 1, low end
  low, high = integer(low, 1, 'random'), integer(high, 2, 'random')
  if low > high then fail("bad argument to 'random' (interval is empty)") end
  return math.random(low, high) * 1.0
end

function lib.randomseed(seed) math.randomseed(integer(seed, 1, 'randomseed')) end

return lib
