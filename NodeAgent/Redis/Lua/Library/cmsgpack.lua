-- The API of lua-cmsgpack, for the MessagePack types that it supports.
local type, next, rawget, pack, unpack, char, fail = type, next, rawget, string.pack, string.unpack, string.char, core.fail

local MAX_NESTING = 16

local function packnumber(number)
  local n = math.tointeger(number)
  if not n then
    return unpack('f', pack('f', number)) == number and pack('>Bf', 0xca, number) or pack('>Bd', 0xcb, number)
  end
  if n >= -32 and n <= 127 then return pack('b', n) end
  for step = 0, 3 do
    local size = 1 << step
    if n > 0 and n >> 8 * size == 0 then return pack('>BI' .. size, 0xcc + step, n) end
    if n < 0 and ~n >> 8 * size - 1 == 0 then return pack('>Bi' .. size, 0xd0 + step, n) end
  end
end

local function packlength(length, short, shortlimit, tag16)
  if length < shortlimit then return char(short | length) end
  return length <= 0xffff and pack('>BI2', tag16, length) or pack('>BI4', tag16 + 1, length)
end

local function encode(value, parts, depth)
  local kind = type(value)
  if kind == 'string' then
    parts[#parts + 1] = #value >= 32 and #value <= 0xff and char(0xd9, #value) or packlength(#value, 0xa0, 32, 0xda)
    parts[#parts + 1] = value
  elseif kind == 'table' and depth < MAX_NESTING then
    local count, max = 0, 0
    for key in next, value do
      count, max = count + 1, math.max(max, math.type(key) == 'integer' and key > 0 and key or math.huge)
    end
    if max == count then
      parts[#parts + 1] = packlength(count, 0x90, 16, 0xdc)
      for i = 1, count do encode(rawget(value, i), parts, depth + 1) end
    else
      parts[#parts + 1] = packlength(count, 0x80, 16, 0xde)
      for key, item in next, value do
        encode(key, parts, depth + 1)
        encode(item, parts, depth + 1)
      end
    end
  else
    parts[#parts + 1] = kind == 'number' and packnumber(value) or kind == 'boolean' and (value and '\xc3' or '\xc2') or '\xc0'
  end
end

-- For each tag that is followed by a number: its format and size, and what the number counts, if anything.
local sized = {
  [0xca] = { '>f', 4 }, [0xcb] = { '>d', 8 },
  [0xcc] = { '>I1', 1 }, [0xcd] = { '>I2', 2 }, [0xce] = { '>I4', 4 }, [0xcf] = { '>I8', 8 },
  [0xd0] = { '>i1', 1 }, [0xd1] = { '>i2', 2 }, [0xd2] = { '>i4', 4 }, [0xd3] = { '>i8', 8 },
  [0xd9] = { '>I1', 1, 'string' }, [0xda] = { '>I2', 2, 'string' }, [0xdb] = { '>I4', 4, 'string' },
  [0xdc] = { '>I2', 2, 'array' }, [0xdd] = { '>I4', 4, 'array' }, [0xde] = { '>I2', 2, 'map' }, [0xdf] = { '>I4', 4, 'map' },
}

local function need(data, at, size)
  if size > #data - at + 1 then fail('Missing bytes in input.') end
end

-- Returns the value at a position, and the position after it.
local function decode(data, at)
  need(data, at, 1)
  local tag, kind, n = string.byte(data, at), nil, nil
  at = at + 1
  if tag < 0x80 or tag >= 0xe0 then return tag - (tag >> 7) * 256.0, at end
  if tag == 0xc0 then return nil, at end
  if tag == 0xc2 or tag == 0xc3 then return tag == 0xc3, at end
  if tag < 0xc0 then
    kind, n = tag < 0x90 and 'map' or tag < 0xa0 and 'array' or 'string', tag & (tag < 0xa0 and 0x0f or 0x1f)
  else
    local layout = sized[tag] or fail('Bad data format in input.')
    need(data, at, layout[2])
    kind, n, at = layout[3], unpack(layout[1], data, at)
  end
  if not kind then return tag == 0xcf and n < 0 and n + 0x1p64 or n * 1.0, at end
  need(data, at, n)
  if kind == 'string' then return string.sub(data, at, at + n - 1), at + n end
  local result = {}
  for i = 1, n do
    local key = i
    if kind == 'map' then key, at = decode(data, at) end
    result[key], at = decode(data, at)
  end
  return result, at
end

-- Returns the offset of the rest (-1 at the end), and up to a limit of values.
local function decodeall(name, data, limit, offset)
  data = core.checkstring(data, 1, name)
  if offset < 0 or limit < 0 then fail('Invalid request to unpack with offset of %d and limit of %d.', offset, limit) end
  if offset > #data then fail('Start offset %d greater than input length %d.', offset, #data) end
  local values, count, at = {}, 0, offset + 1
  while at <= #data and count < limit do
    count = count + 1
    values[count], at = decode(data, at)
  end
  return at > #data and -1.0 or at - 1.0, table.unpack(values, 1, count)
end

local lib = {}

function lib.pack(...)
  local values, parts = table.pack(...), {}
  if values.n == 0 then fail("bad argument #0 to 'pack' (MessagePack pack needs input.)") end
  for i = 1, values.n do encode(values[i], parts, 0) end
  return table.concat(parts)
end

function lib.unpack(data) return select(2, decodeall('unpack', data, math.maxinteger, 0)) end

function lib.unpack_one(data, offset) return decodeall('unpack_one', data, 1, core.integer(offset, 2, 'unpack_one', 0)) end

function lib.unpack_limit(data, limit, offset)
  return decodeall('unpack_limit', data, core.integer(limit, 2, 'unpack_limit'), core.integer(offset, 3, 'unpack_limit', 0))
end

return lib
