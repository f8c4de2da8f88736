/** Milliseconds between two calls of callOften's argument, if no Web Worker can be started. */
const every = 50

/**
 * Calls the given function often, and never stops. It uses a worker, because the timers of a page that is in the
 * background fire only once a second, or even once a minute.
 */
export function callOften(call: () => void): void {
  try {
    // The worker is a separate file, because the Content-Security-Policy allows only scripts of this origin.
    const worker = new Worker(new URL('./timer-worker.ts', import.meta.url), { type: 'module' })
    worker.onmessage = call
    // If the worker's script does not load or a policy forbids it, there is no exception, only this event.
    worker.addEventListener('error', () => setInterval(call, every), { once: true })
  } catch {
    setInterval(call, every)
  }
}
