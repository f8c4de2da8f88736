import { eventually, ready } from './sight'
import { storiesWith } from './story'

// The tests of one file share a Kafka broker, so the ranking of the most liked videos includes the videos of all
// these tests. This test needs a ranking with only its own videos, so it has a file of its own.
const test = storiesWith(3)

test('if its window has no likes, the ranking uses a longer window, and then the totals of all time', async ({ here }) => {
  const page = await here.visit()
  const shown = async () => (await page.locator('.trending').innerText()).replace(/\s+/g, ' ')
  await ready(page)
  await eventually(shown).toContain('None of these videos has a like yet.')
  await page.locator('.trending .choice label').first().click()
  await here.like(here.ids[0]!, 1)
  await here.like(here.ids[1]!, 3)
  await eventually(shown).toMatch(/in a longer window, \S+.* Faust rocks \d/)
  const allTime = /of all time; no recent likes Faust rocks 3 Stream processing made simple 1$/
  await eventually(shown).toMatch(allTime)
  await page.reload() // after a reload, the page remembers no earlier ranking, just as for a new visitor
  await eventually(shown).toMatch(allTime)
  await eventually(async () => {
    await here.like(here.ids[2]!, 1) // every try sends a like, because each window starts with an empty ranking
    return shown()
  }).toMatch(/in the (last )?window.* How to create distributed counter \d+$/)
})
