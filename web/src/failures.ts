import { reason } from './format'
import { Store } from './store'

/** These parts go on asking while another view is shown. */
export const ofList = ['The ranking', 'The order of the videos']
export const [mostLiked, theOrder] = ofList as [string, string]

/**
 * The parts of the page whose last request has failed. They keep their old figures, and keep trying, so the page must
 * not call itself live meanwhile.
 */
export class Failures {
  /** The reason for each part, by the part's name. */
  readonly all = new Store<ReadonlyMap<string, string>>(new Map())
  readonly #refused: () => void

  /** `refused` is called if a server demands a key, or another one. */
  constructor(refused: () => void = () => undefined) {
    this.#refused = refused
  }

  /** Takes in how a part's request has ended. Without an error, the part is current, or no longer shown. */
  report(part: string, error?: Error): void {
    if (error?.cause instanceof Response && error.cause.status === 401) this.#refused()
    const why = error && reason(error)
    if (this.all.get().get(part) === why) return
    const all = new Map(this.all.get())
    if (why === undefined) all.delete(part)
    else all.set(part, why)
    this.all.set(all)
  }
}
