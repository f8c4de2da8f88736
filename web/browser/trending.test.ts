import { expect } from 'vitest'
import { eventually, ready, total } from './sight'
import { storiesWith } from './story'

// The tests of one file share a Kafka broker, so the ranking of the most liked videos includes the videos of all
// these tests. This test needs a ranking with only its own videos, so it has a file of its own.
const test = storiesWith(3, () => ({ api: { COUNTER_VIDEOS_FILE: undefined }, gateway: {} }))

test('a liked video outside the list gets a card, and is ranked in every period on a phone’s first screen', async ({ here }) => {
  const page = await here.visit({ viewport: { width: 390, height: 844 } })
  const shown = async () => (await page.locator('.trending').innerText()).replace(/\s+/g, ' ')
  await ready(page)
  await eventually(shown).toContain('No video has a like yet.')
  await page.getByLabel('Period').selectOption('2 s')
  await here.like('cat', 3)
  await eventually(() => total(page, 'cat')).toBe(3)
  for (const count of ['.trending li b', '[data-video="cat"] [data-total]']) {
    await eventually(() => page.locator(count).boundingBox().then((box) => box && box.y + box.height)).toBeLessThan(844)
  }
  await eventually(shown).toMatch(/(in a longer window, \S+|of all time; no recent likes) cat \d$/)
  const closed = /\d\d:\d\d\D* cat [1-3]$/ // an hour may end between the likes
  for (const [name, window, period] of [['All time', 'all', /of all time cat 3$/], ['Hour', '1h', closed], ['Today', '1d', closed], ['7 days', '7d', closed]] as const) {
    await Promise.all([page.waitForResponse(new RegExp(`trending\\?window=${window}`)), page.getByLabel('Period').selectOption(name)])
    await eventually(shown).toMatch(period)
  }

  // The list keeps its order under the keyboard's focus, and catches up afterwards.
  await page.getByLabel('Period').selectOption('All time')
  await eventually(shown).toMatch(/of all time cat 3$/)
  await page.getByLabel('Period').press('Tab')
  await here.like('dog', 4)
  await eventually(() => total(page, 'dog')).toBe(4) // the ranking has come, because it gives the video its card
  expect(await page.locator('.trending a:focus').innerText()).toBe('cat')
  await page.keyboard.press('Shift+Tab')
  await eventually(shown).toMatch(/dog 4 cat 3$/)
})

test('the list is in order at every moment while two videos overtake each other', { concurrent: false }, async ({ here }) => {
  const page = await here.visit()
  await ready(page)
  const seen = await page.locator('.trending').evaluateHandle((list) => {
    const states: { leader: string | undefined; counts: number[] }[] = []
    new MutationObserver(() => {
      const counts = [...list.querySelectorAll('li b')].map((count) => Number(count.textContent.replaceAll(',', '')))
      states.push({ leader: list.querySelector('li a')?.textContent, counts })
    }).observe(list, { subtree: true, childList: true, characterData: true })
    return states
  })
  let turn = 0
  await eventually(async () => {
    turn++
    await here.like(turn % 2 ? 'hare' : 'hedgehog', turn)
    return seen.evaluate((states) => states.filter(({ leader }, i) => leader !== states[i - 1]?.leader).length)
  }).toBeGreaterThan(10)
  expect((await seen.jsonValue()).filter(({ counts }) => counts.some((count, i) => count > counts[i - 1]!))).toEqual([])
})
