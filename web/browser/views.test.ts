// Runs the generator and the overview in Chromium, and every night also in Firefox and WebKit. Nothing here intercepts
// a request, since that would turn the browser's cache off.

import { expect } from 'vitest'
import { browsers } from './elements/browsers'
import { eventually } from './sight'
import { storiesWith } from './story'

const test = storiesWith(2)
const names = (process.env['BROWSERS'] === 'all' ? Object.keys(browsers) : ['chromium']) as (keyof typeof browsers)[]
const texts = (selector: string) => `[...document.querySelectorAll('${selector}')].map((e) => e.textContent)`

test.for(names)('%s: a typed plan is sent, and counted', { concurrent: false }, async (name, { here, onTestFinished }) => {
  const tab = await browsers[name]()
  onTestFinished(() => tab.close())
  const press = (button: string) => tab.evaluate(`[...document.querySelectorAll('button')].find((e) => e.textContent === '${button}').click()`)
  await here.fresh()
  await tab.goto(`${here.origin}/generate`)
  await eventually(() => tab.evaluate(texts('.lamp, .run-buttons button'))).toEqual(['Live', 'Accepting likes', 'Send likes', 'Stop', 'Continue', 'Clear'])
  await press('Clear')
  await tab.evaluate(`document.querySelector('[data-cell="0.0"]').focus()`)
  await tab.type('7\t5\n3\n')
  await eventually(() => tab.evaluate(texts('.plan-sums .plan-all'))).toEqual(['15'])
  await press('Send likes')
  await eventually(() => tab.evaluate(texts('.run-state > p'))).toEqual(['Finished · 15 of 15 likes sent'])
  await eventually(() => tab.evaluate(texts('[data-sum]'))).toEqual(['15', '15', '15'])
  await tab.goto(here.origin)
  await eventually(() => tab.evaluate(texts('.card [data-total]'))).toEqual(['12', '3'])
})

test.for(names)('%s: while nobody likes, the overview and the client go on in time', { concurrent: false }, async (name, { here, onTestFinished }) => {
  const tab = await browsers[name]()
  onTestFinished(() => tab.close())
  await here.like(`${name}.pie`, 2)
  const behind = new Date().getUTCHours() - 12
  const noon = `Etc/GMT${behind < 0 ? '-' : '%2B'}${Math.abs(behind)}` // the day must not end during the test
  const sums = `performance.getEntriesByType('resource').map((e) => e.name).filter((url) => url.includes('likes/sum'))`
  /** Opens the overview, and returns the instant up to which it has read yesterday's likes. */
  const comparedUntil = async (): Promise<number> => {
    await tab.goto(`${here.origin}/overview?period=1d&section=${name}&tz=${noon}`)
    await eventually(() => tab.evaluate(texts('.site dd'))).toEqual(['2 ', 'Not on record'])
    const ends = ((await tab.evaluate(sums)) as string[]).map((url) => new URL(url).searchParams.get('to')!)
    return Math.max(...ends.map(Date.parse).filter((end) => end < Date.now() - 23 * 3_600_000))
  }
  const first = await comparedUntil()
  expect(first).toBeGreaterThan(0)
  await eventually(comparedUntil).toBeGreaterThan(first + 6000)

  await tab.goto(await here.site('<title>A site</title>'))
  const asOf = () => tab.run<number>(`import('${here.origin}/like-counter.js')
    .then(({ LikeCounter }) => new LikeCounter('${here.origin}').trending({ window: 'all' }))
    .then(({ as_of }) => Date.parse(as_of))`)
  await eventually(asOf).toBeGreaterThan((await asOf()) + 6000)
})
