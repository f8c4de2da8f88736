const step = 5000 // milliseconds
const longest = 60_000

/** Returns the milliseconds that an answer's Retry-After asks for, or 0. */
export function retryAfterOf({ headers }: Response): number {
  const value = headers.get('retry-after')
  return Number(value) * 1000 || Date.parse(value ?? '') - Date.now() || 0
}

/** Says which turns of a regular attempt to skip: none after one failure, and then more and more. */
export class Backoff {
  #failures = 0
  #until = 0

  get waits(): boolean {
    return Date.now() < this.#until
  }

  failed(error?: unknown): void {
    const asked = error instanceof Error && error.cause instanceof Response ? retryAfterOf(error.cause) : 0
    this.#until = Date.now() + Math.max(asked, Math.min(step * (2 ** this.#failures++ - 1), longest))
  }

  worked(): void {
    this.#failures = this.#until = 0
  }
}
