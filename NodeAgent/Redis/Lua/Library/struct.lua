-- The API of the struct library, on top of string.pack.
local sub, rep, fail = string.sub, string.rep, core.fail

local sizes = { b = 1, B = 1, h = 2, H = 2, i = 4, I = 4, l = 8, L = 8, T = 8, f = 4, d = 8, x = 1, c = 1, s = 0 }

-- Iterates over a format: the option, its size, its format for string.pack, and its alignment.
local function options(template, name)
  local next, order, maxalign = string.gmatch(core.checkstring(template, 1, name), '(.)(%d*)'), '<', 1
  return function()
    for option, digits in next do
      local given, size = math.tointeger(tonumber(digits)), sizes[option]
      if digits ~= '' and (not given or not string.find('iIc!', option, 1, true)) then
        fail("bad argument #1 to '%s' (invalid format option '%s')", name, sub(digits, 1, 1))
      elseif size then
        size = given or size
        if option == 'c' or option == 's' or option == 'x' then return option, size, nil, 1 end
        if size < 1 or size > 16 then fail('integral size %d is outside 1..16', size) end
        local native = string.find('fd', option) and option or (string.find('bhil', option) and 'i' or 'I') .. size
        return option, size, order .. native, math.min(size, maxalign)
      elseif option == '<' or option == '>' or option == '=' then
        order = option
      elseif option == '!' then
        maxalign = given or 8
        if maxalign == 0 or maxalign & maxalign - 1 ~= 0 then fail('alignment %d is not a power of 2', maxalign) end
      elseif option ~= ' ' then
        fail("bad argument #1 to '%s' (invalid format option '%s')", name, option)
      end
    end
  end
end

local function padding(offset, alignment) return -offset & alignment - 1 end

-- An integer that does not fit is cut to its low bytes.
local function packinteger(native, size, number)
  local value = core.integer(number >= 0x1p63 and number - 0x1p64 or number)
  if size < 8 then value = value & (1 << 8 * size) - 1 end
  return string.pack(sub(native, 1, 1) .. 'I' .. size, value)
end

local lib = {}

function lib.pack(template, ...)
  local values, index, parts, length = { ... }, 0, {}, 0
  for option, size, native, alignment in options(template, 'pack') do
    local bytes = '\0'
    if option ~= 'x' then
      index = index + 1
      if native then
        local number = core.checknumber(values[index], index + 1, 'pack')
        bytes = (option == 'f' or option == 'd') and string.pack(native, number) or packinteger(native, size, number)
      else
        bytes = core.checkstring(values[index], index + 1, 'pack')
        if #bytes < size then fail("bad argument #%d to 'pack' (string too short)", index + 1) end
        bytes = option == 's' and bytes .. '\0' or size > 0 and sub(bytes, 1, size) or bytes
      end
    end
    bytes = rep('\0', padding(length, alignment)) .. bytes
    parts[#parts + 1], length = bytes, length + #bytes
  end
  return table.concat(parts)
end

function lib.unpack(template, data, position)
  data = core.checkstring(data, 2, 'unpack')
  local values, offset = {}, core.integer(position, 3, 'unpack', 1) - 1
  if offset < 0 then fail("bad argument #3 to 'unpack' (offset must be 1 or greater)") end
  for option, size, native, alignment in options(template, 'unpack') do
    offset = offset + padding(offset, alignment)
    if option == 'c' and size == 0 then
      size = type(values[#values]) == 'number' and core.integer(table.remove(values)) or fail("format 'c0' needs a previous size")
    elseif option == 's' then
      size = (string.find(data, '\0', offset + 1, true) or fail('unfinished string in data')) - offset
    end
    if size < 0 or size > #data - offset then fail("bad argument #2 to 'unpack' (data string too short)") end
    if native then
      local number = string.unpack(native, data, offset + 1) * 1.0
      values[#values + 1] = number < 0 and sub(native, 2, 2) == 'I' and number + 0x1p64 or number
    elseif option ~= 'x' then
      values[#values + 1] = sub(data, offset + 1, offset + size - (option == 's' and 1 or 0))
    end
    offset = offset + size
  end
  values[#values + 1] = offset + 1.0
  return table.unpack(values)
end

function lib.size(template)
  local length = 0
  for _, size, _, alignment in options(template, 'size') do
    if size == 0 then fail("bad argument #1 to 'size' (options 'c0' - 's' have undefined sizes)") end
    length = length + padding(length, alignment) + size
  end
  return length * 1.0
end

return lib
