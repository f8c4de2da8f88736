import { test } from 'vitest'
import { World, type Entry, type Place, type MoreSettings } from './world'

/**
 * Returns a `test` function that gives each test its own Place: an API, a gateway, and the given videos (or so many).
 * The tests of a file share one World: a browser, Kafka and a processor. The tests may run concurrently, because
 * each test has its own videos.
 */
export const storiesWith = (videos: number | readonly Entry[], more?: MoreSettings) =>
  test.extend<{ world: World; here: Place }>({
    world: [
      async ({}, use) => {
        const world = await World.start()
        await use(world)
        await world.stop()
      },
      { scope: 'file' },
    ],
    here: async ({ world, task }, use) => {
      const here = await world.place(videos, more)
      await use(here)
      if (task.result?.errors?.length) console.error(`${task.name}:\n${await here.report()}`)
      await here.leave()
    },
  })
