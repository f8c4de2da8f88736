/** A video's id. A whole number stands for its digits: 42 is the video '42'. */
export type VideoId = string | number

/** The ids of several videos, or the id of one. */
export type VideoIds = readonly VideoId[] | VideoId

/** Receives the reason why the video `id` has no counts. */
export type ErrorListener = (error: Error, id: string) => void

const mostBytes = 128

/** Returns the ids as a list. A string is one id, not a list of letters. */
export const listOf = (ids: VideoIds): VideoId[] => (typeof ids === 'object' && ids !== null ? [...ids] : [ids])

/** Returns the error about a video that has no counts. */
export const videoError = (id: unknown, reason: string): Error =>
  new Error(`like counter: video ${JSON.stringify(String(id))}: ${reason}`)

/**
 * Returns the valid ids as strings, and passes each of the others to `failed`. The client checks ids itself, because
 * a gateway refuses a whole request if one id is not valid.
 */
export function validIds(ids: VideoIds, failed: ErrorListener): string[] {
  return listOf(ids).flatMap((id) => {
    const reason = faultOf(id)
    if (reason === undefined) return [String(id)]
    failed(videoError(id, reason), String(id))
    return []
  })
}

/** Returns why a value is not an id. The rules for strings are those of likes.CheckAddressableID. */
function faultOf(id: unknown): string | undefined {
  if (typeof id === 'bigint' || Number.isSafeInteger(id)) return faultOf(String(id))
  if (typeof id === 'number') return 'the number is not whole, or too large to be exact; pass the id as a string'
  if (typeof id !== 'string') return 'the id is neither a string nor a number'
  if (id === '') return 'the id is empty'
  if (id === '.' || id === '..') return 'no URL can hold this id'
  if (/\p{Cs}/u.test(id)) return 'the id has half of a surrogate pair'
  if (/\p{Cc}/u.test(id)) return 'the id has a control character'
  const bytes = new TextEncoder().encode(id).length
  return bytes > mostBytes ? `the id has ${bytes} bytes of UTF-8; the limit is ${mostBytes}` : undefined
}

/** An ErrorListener that throws the error. */
export function raise(error: Error): never {
  throw error
}

/** The ids in one request may take at most this many characters, because proxies refuse URLs of 8 KiB. */
const longest = 7000

/** Returns the ticket of a video, if it has one. */
type TicketOf = (id: string) => string | undefined

/** Splits ids into groups that fit into one request each. */
export function grouped(ids: readonly string[], atOnce: number, ticketOf?: TicketOf): string[][] {
  const ticketed = ids.some((id) => ticketOf?.(id))
  const all: string[][] = []
  let length = Infinity
  for (const id of ids) {
    const more = encoded(id).length + (id.includes(',') ? '&id=' : ',').length + (ticketed ? encoded(ticketOf!(id) ?? '').length + 1 : 0)
    if (length + more > longest || all.at(-1)!.length === atOnce) {
      all.push([])
      length = 0
    }
    all.at(-1)!.push(id)
    length += more
  }
  return all
}

// A browser encodes apostrophes in a query, so they must be counted at their encoded length.
const encoded = (id: string): string => encodeURIComponent(id).replaceAll("'", '%27')

/** Returns the query that names these videos. A comma would be ambiguous in `ids`, so such an id goes into `id`. */
export function listed(ids: readonly string[], ticketOf?: TicketOf): string {
  const [plain, single] = [ids.filter((id) => !id.includes(',')), ids.filter((id) => id.includes(','))]
  const tickets = [...plain, ...single].map((id) => encoded(ticketOf?.(id)?.replaceAll(',', ' ') ?? '')) // a comma would shift the rest
  return [
    ...(plain.length > 0 ? [`ids=${plain.map(encoded).join(',')}`] : []),
    ...single.map((id) => `id=${encoded(id)}`),
    ...(tickets.some(Boolean) ? [`ticket=${tickets.join(',')}`] : []),
  ].join('&')
}
