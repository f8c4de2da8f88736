const longestId = 128 // bytes
const utf8 = new TextEncoder()

/**
 * Reports whether the servers accept an id: 1 to 128 bytes of UTF-8 without control characters, and not "." or "..".
 * They refuse a whole list for one other id, so the page leaves such ids out.
 */
export const addressable = (id: string): boolean =>
  !/^\.{0,2}$|[\p{Cc}\p{Cs}]/u.test(id) && utf8.encode(id).length <= longestId

/**
 * Returns the ids that a typed text may mean, the text itself first. Sites keep paths percent-encoded, in capital or in
 * small letters, but an address bar shows and takes them decoded.
 */
export function spellings(typed: string): string[] {
  if (!addressable(typed)) return []
  const encoded = typed.replace(/[^!-~]+/g, encodeURIComponent)
  const small = typed.replace(/[^!-~]+/g, (text) => encodeURIComponent(text).toLowerCase())
  return [...new Set([typed, encoded, small])].filter(addressable)
}
