import { Element, reflect } from './dom.js'
import type { VideoId } from './ids.js'

/** The properties that all elements have. */
export class VideoElement extends Element {
  #assigned: VideoId | null | undefined // kept as it came, so that a rounded number or an object is refused

  /** The attribute `video`. */
  get video(): string | null {
    return this.getAttribute('video')
  }

  set video(id: VideoId | null | undefined) {
    this.#assigned = id
    reflect(this, 'video', id)
  }

  /** The attribute `ticket`. */
  get ticket(): string | null {
    return this.getAttribute('ticket')
  }

  set ticket(ticket: string | null | undefined) {
    reflect(this, 'ticket', ticket)
  }

  /** The attribute `gateway`. */
  get gateway(): string | null {
    return this.getAttribute('gateway')
  }

  set gateway(url: string | URL | null | undefined) {
    reflect(this, 'gateway', url)
  }

  /** The id in the attribute `video`, as it was assigned if the attribute still stands for that. */
  protected get videoId(): VideoId | undefined {
    const id = this.video || undefined
    return id === String(this.#assigned) ? (this.#assigned ?? id) : id
  }
}
