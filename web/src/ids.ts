const longestId = 128 // bytes
const utf8 = new TextEncoder()

/**
 * Reports whether the servers accept an id: 1 to 128 bytes of UTF-8 without control characters, and not "." or "..".
 * They refuse a whole list for one other id, so the page leaves such ids out.
 */
export const addressable = (id: string): boolean =>
  !/^\.{0,2}$|[\p{Cc}\p{Cs}]/u.test(id) && utf8.encode(id).length <= longestId
