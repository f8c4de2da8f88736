/** EventSource.CLOSED, which Node.js does not have. */
export const closed = 2

/**
 * Reads a gateway's server-sent events as an EventSource does, but requests them with POST. It does not reconnect:
 * when the stream is refused or ends, it closes and calls `onerror`.
 */
export class PostedSource extends EventTarget {
  readyState = 0
  onerror: (() => void) | undefined
  readonly #request = new AbortController()

  constructor(url: string) {
    super()
    const ended = () => {
      if (this.readyState === closed) return
      this.close()
      this.onerror?.()
    }
    this.#read(url).then(ended, ended)
  }

  close(): void {
    this.readyState = closed
    this.#request.abort()
  }

  async #read(url: string): Promise<void> {
    const answer = await fetch(url, { method: 'POST', headers: { accept: 'text/event-stream' }, signal: this.#request.signal })
    if (!answer.ok) return
    const reader = answer.body!.getReader()
    const decoder = new TextDecoder()
    let unfinished = ''
    for (;;) {
      const { done, value } = await reader.read()
      if (done) return
      const blocks = (unfinished + decoder.decode(value, { stream: true })).split('\n\n')
      unfinished = blocks.pop()!
      for (const block of blocks) this.#dispatch(block)
    }
  }

  /** Fires the event in a block. A gateway writes one line with the name, and one with the data. */
  #dispatch(block: string): void {
    const [, name, data = ''] = /^event: (.*)\ndata: (.*)$/s.exec(block) ?? []
    if (name && this.readyState !== closed) this.dispatchEvent(new MessageEvent(name, { data }))
  }
}
