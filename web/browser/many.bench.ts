// These figures depend on the machine, so CI does not run this file. CONTRIBUTING.md has the command.
import { expect } from 'vitest'
import { likeAll, visitAll, workDuring } from './many'
import { storiesWith } from './story'
import { tasks } from './tasks'

const test = storiesWith(200)

/** Prints the longest tasks, and expects that none of them freezes the page. */
function expectShortTasks(cpu: number[]): void {
  console.log(`ms of CPU, the longest tasks: ${cpu.slice(0, 9).map(Math.round).join(' ')}`)
  expect(cpu[0], 'ms of CPU of the longest task').toBeLessThan(300)
}

test('two hundred videos, all of them liked at once: the page redraws seldom, and never freezes', { concurrent: false }, async ({ here }) => {
  const page = await visitAll(here)
  let cpu: number[] = []
  const work = await workDuring(page, async () => {
    cpu = await tasks(page, () => likeAll(here, 6))
  })
  const redraws = work.commits / work.seconds
  console.log(`redraws per second: ${redraws.toFixed(1)}`)
  // In each second, the page redraws ten times for the counts, five times for the clock, and a few times for
  // everything else. The clock ticks so often because the windows are short.
  expect(redraws, 'redraws per second').toBeLessThan(25)
  expect(cpu.length).toBeGreaterThan(100)
  expectShortTasks(cpu)
})

test('two hundred videos: scrolling through them never freezes the page', { concurrent: false }, async ({ here }) => {
  const page = await visitAll(here)
  const liking = likeAll(here, 5)
  const cpu = await tasks(page, () =>
    page.evaluate(async () => {
      for (let y = 0; y < document.body.scrollHeight; y += innerHeight / 2) {
        scrollTo(0, y)
        await Promise.race([new Promise(requestAnimationFrame), new Promise((done) => setTimeout(done, 200))])
      }
    }),
  )
  await liking
  expectShortTasks(cpu)
})
