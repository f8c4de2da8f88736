/**
 * Why a viewer's request had no effect. 'signed-out': the site has no token. 'refused': the like was stored but not
 * counted, for example at the viewer's limit. 'failed': anything else.
 */
export type LikeErrorKind = 'signed-out' | 'refused' | 'failed'

/** The error of a Viewer. Its message is for developers, not for viewers. */
export class LikeError extends Error {
  readonly kind: LikeErrorKind
  /** The milliseconds to wait at least before another attempt; undefined if that would fail, too. */
  readonly retryAfter: number | undefined
  /** The HTTP status, if a server has answered. */
  readonly status: number | undefined
  /** With 'signed-out': what the site lacks, if signing in would not help either. */
  declare remedy?: string

  constructor(kind: LikeErrorKind, reason: string, retryAfter?: number, status?: number) {
    super(`like counter: ${reason}`)
    this.kind = kind
    this.retryAfter = retryAfter
    this.status = status
  }
}
