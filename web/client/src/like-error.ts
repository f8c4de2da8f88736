/**
 * Why a viewer's request had no effect. 'signed-out': the site has no token. 'refused': the like was stored but not
 * counted, for example at the viewer's limit. 'ticket': the video's ticket is missing, wrong or expired.
 * 'failed': anything else.
 */
export type LikeErrorKind = 'signed-out' | 'refused' | 'ticket' | 'failed'

/** A limit of a viewer's likes: that of one hour, or that of all of them. */
export type LikeLimit = 'hourly' | 'total'

/** The error of a Viewer. Its message is for developers, not for viewers. */
export class LikeError extends Error {
  readonly kind: LikeErrorKind
  /** The milliseconds to wait at least before another attempt; undefined if that would fail, too. */
  readonly retryAfter: number | undefined
  /** The HTTP status, if a server has answered. */
  readonly status: number | undefined
  /** With 'signed-out': what the site lacks, if signing in would not help either. */
  declare remedy?: string
  /** With 'refused': the limit that the viewer has reached, if that is the reason. */
  declare limit?: LikeLimit

  constructor(kind: LikeErrorKind, reason: string, retryAfter?: number, status?: number) {
    super(`like counter: ${reason}`)
    this.kind = kind
    this.retryAfter = retryAfter
    this.status = status
  }
}

/** Returns the error of a like that was stored, but not counted. */
export const notCounted = (limit: LikeLimit | undefined, retryAfter?: number): LikeError =>
  Object.assign(new LikeError('refused', `the like was not counted${limit ? `: the viewer is at the ${limit} limit` : ''}`, retryAfter), limit && { limit })

/** Reports whether an error says that a video needs a new ticket. */
export const isOfTicket = (error: Error | undefined): boolean => (error as LikeError | undefined)?.kind === 'ticket'
