// What the client reads in a token. It verifies nothing: the servers do.

import { toJson } from './json.js'
import { LikeError } from './like-error.js'

type Claims = { sub?: unknown; exp?: number; iat?: number }

function claimsOf(token: string): Claims | undefined {
  try {
    const claims: unknown = JSON.parse(atob(token.split('.')[1]!.replaceAll('-', '+').replaceAll('_', '/')))
    return claims instanceof Object ? claims : undefined
  } catch {
    return undefined
  }
}

const passing = new Set(['exp', 'iat', 'nbf', 'jti', 'nonce']) // claims that differ between the tokens of one user

/** Returns a text that tells the token's holder from other users: `sub`, or without it all lasting claims. */
export function holder(token: string): string {
  const claims = claimsOf(token)
  if (!claims) throw new LikeError('failed', 'the function `token` returned something other than a JWT')
  return String(claims.sub ?? toJson(Object.entries(claims).filter(([name]) => !passing.has(name))))
}

const day = 86_400_000

/** Returns in how many milliseconds to renew a token: after three quarters of the time that it has left. */
export function renewIn(token: string, now: number): number {
  const { exp, iat } = claimsOf(token) ?? {}
  if (typeof exp !== 'number') return day
  // This computer's clock may be wrong, but no token has more time left than its whole life.
  const [left, life] = [exp * 1000 - now, typeof iat === 'number' ? (exp - iat) * 1000 : undefined]
  return Math.min(day, Math.max(1000, 0.75 * (left > 0 ? Math.min(left, life ?? left) : (life ?? 60_000))))
}
