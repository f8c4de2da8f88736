// Puts lists of ids into requests.

/** The ids of a request take at most this many characters, because proxies refuse URLs of 8 KiB. */
const longest = 7000
const longestId = 128 // bytes
const utf8 = new TextEncoder()

/** Percent-encodes an id. Browsers encode apostrophes in a query, too, and so would lengthen it after measuring. */
export const encoded = (id: string): string => encodeURIComponent(id).replaceAll("'", '%27')

/** Splits the addressable ids into groups of at most `most` that fit a URL, even with one parameter per id. */
export function groups(ids: readonly string[], most: number): string[][] {
  const all: string[][] = []
  let length = Infinity
  for (const id of ids.filter(addressable)) {
    const more = `&ids=${encoded(id)}`.length
    if (length + more > longest || all.at(-1)!.length >= most) {
      all.push([])
      length = 0
    }
    all.at(-1)!.push(id)
    length += more
  }
  return all
}

/**
 * Reports whether the servers accept an id: 1 to 128 bytes of UTF-8 without control characters, and not "." or "..".
 * They refuse a whole list for one other id, so the page leaves such ids out.
 */
export const addressable = (id: string): boolean =>
  !/^\.{0,2}$|[\p{Cc}\p{Cs}]/u.test(id) && utf8.encode(id).length <= longestId

/** Returns the query that names these videos to the gateway, where a comma in `ids` separates two ids. */
export function gatewayQuery(ids: readonly string[]): string {
  const listed = ids.filter((id) => !id.includes(',')).map(encoded)
  const whole = ids.filter((id) => id.includes(',')).map((id) => `id=${encoded(id)}`)
  return [...(listed.length > 0 ? [`ids=${listed.join(',')}`] : []), ...whole].join('&')
}
