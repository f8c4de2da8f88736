// Links carry labels such as from=newsletter or window=popup, whose names the page also uses for times.

const wordOfTime =
  'now|today|yesterday|tomorrow|last|this|ago|(min|minute|hour|day|week|month|year)s?|invalid date|nan|' +
  '(mon|tues?|wed(nes)?|thu(rs)?|fri|sat(ur)?|sun)(day)?|' +
  'jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|june?|july?|aug(ust)?|sep(t|tember)?|oct(ober)?|(nov|dec)(ember)?'

/** As for a gateway, a time in any spelling has only words of time before its first digit. */
const timeAttempt = new RegExp(String.raw`^\P{L}*(\d|((${wordOfTime})\P{L}*)+(\d|$))`, 'iu')

/** Some labels begin with a digit all the same: 1, or 2026-12-newsletter. */
const numberedLabel = new RegExp(String.raw`^\d{1,3}$|[-_](?!(${wordOfTime})$)\p{L}{3,}$`, 'iu')

const isLabel = (value: string): boolean => value !== 'all' && (!timeAttempt.test(value) || numberedLabel.test(value))

/**
 * Returns the parameters of an address, with their names in lower case. It leaves out each of the given groups of
 * names whose values are all labels. So from=mail goes, but stays beside a `to` that is a date.
 */
export function withoutLabels(search: string | URLSearchParams, ...groups: string[][]): URLSearchParams {
  const query = new URLSearchParams([...new URLSearchParams(search)].map(([name, value]) => [name.toLowerCase(), value]))
  for (const names of groups) {
    const values = names.flatMap((name) => query.getAll(name))
    if (values.every((value) => isLabel(value.trim()))) names.forEach((name) => query.delete(name))
  }
  return query
}
