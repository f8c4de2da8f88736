// The letters that numbers, dates, times and truth values may have.
const ofValues = /(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*(?=\W*\d)|(?<=\d\W*)(?:[a-z]{3,9}\b|[ap]m?|[etz])|^(?:true|false)$/gi

/** Writes an id such as 007 as ="007", which a spreadsheet neither converts nor runs, and `counter import` reads. */
export function asText(id: string): string {
  const safe = !/^[\s'#=+\-@＝＋－＠]/.test(id) && /^\/|\p{L}/u.test(id.replace(ofValues, ''))
  return safe ? id : `="${id.replaceAll('"', '""')}"`
}
