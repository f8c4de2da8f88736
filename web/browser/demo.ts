import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TestContext } from 'vitest'
import { freePorts } from './program'
import { eventually } from './sight'

export const root = new URL('../..', import.meta.url).pathname

/** A run of the script behind `make run` and `make demo`. */
export type Run = {
  kafka: string
  api: string
  origin: string
  /** The exit code, once the script and all that it has started are gone. */
  ended: Promise<number | null>
  output(): string
  ready(): Promise<void>
  stop(signal?: NodeJS.Signals): Promise<unknown>
}

/** Stands for a clone of the repository that has been built, and has a folder data/ of its own. */
export class Clone {
  readonly dir = mkdtempSync(join(tmpdir(), 'like-counter-'))
  readonly #runs: Run[] = []

  constructor(onTestFinished: TestContext['onTestFinished']) {
    for (const name of ['scripts', 'dist']) symlinkSync(join(root, name), join(this.dir, name))
    onTestFinished(async ({ task }) => {
      await Promise.all(this.#runs.map((run) => run.stop()))
      if (task.result?.errors?.length) console.error(this.#runs.map((run) => run.output().slice(0, 6000)).join('\n'))
      rmSync(this.dir, { recursive: true, force: true })
    })
  }

  /** Starts the script of a target, on free ports unless the settings name others. */
  async make(target: 'run' | 'demo', settings: Record<string, string> = {}): Promise<Run> {
    const [kafka, api, gateway, admin] = (await freePorts(4)).map((port) => `127.0.0.1:${port}`)
    const env = {
      PATH: process.env['PATH'], COUNTER_KAFKA_ADDR: kafka!, COUNTER_API_ADDR: api!, COUNTER_GATEWAY_ADDR: gateway!,
      COUNTER_ADMIN_ADDR: admin!, ...settings,
    }
    const script = spawn(join(this.dir, 'scripts/run/run.sh'), target === 'demo' ? [target] : [], { env })
    let output = ''
    for (const stream of [script.stdout, script.stderr]) stream.on('data', (text) => (output += text))
    const ended = once(script, 'close').then(() => script.exitCode)
    const run: Run = {
      kafka: env.COUNTER_KAFKA_ADDR,
      api: env.COUNTER_API_ADDR,
      origin: `http://${env.COUNTER_GATEWAY_ADDR}`,
      ended,
      output: () => output,
      ready: () => eventually(async () => (await fetch(`http://${admin}/readyz`, { method: 'HEAD' })).status).toBe(200),
      stop(signal) {
        script.kill(signal)
        return ended
      },
    }
    this.#runs.push(run)
    return run
  }
}
