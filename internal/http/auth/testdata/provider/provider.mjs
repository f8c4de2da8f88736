// Runs an OpenID provider on loopback, signs ann in by the authorization code flow, and prints her tokens as a line of
// JSON. It then goes on serving its keys.
import { createHash, generateKeyPairSync, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import Provider from 'oidc-provider'

const server = createServer().listen(0, '127.0.0.1')
await once(server, 'listening')
const issuer = `http://127.0.0.1:${server.address().port}`
const client = { client_id: 'web', redirect_uri: `${issuer}/back` }
const key = (...kind) => generateKeyPairSync(...kind).privateKey.export({ format: 'jwk' })

const provider = new Provider(issuer, {
  clients: [{ client_id: client.client_id, redirect_uris: [client.redirect_uri], token_endpoint_auth_method: 'none' }],
  jwks: { keys: [key('rsa', { modulusLength: 2048 }), key('ec', { namedCurve: 'P-384' })] },
  features: {
    resourceIndicators: {
      getResourceServerInfo: () => ({ scope: 'like', accessTokenFormat: 'jwt', jwt: { sign: { alg: 'ES384' } } }),
    },
  },
})
server.on('request', provider.callback())

/** Fills in the provider's forms as a browser would, and returns the tokens for an API. */
async function signIn(resource) {
  const verifier = randomBytes(32).toString('base64url')
  const query = new URLSearchParams({
    ...client,
    resource,
    response_type: 'code',
    scope: 'openid like',
    code_challenge_method: 'S256',
    code_challenge: createHash('sha256').update(verifier).digest('base64url'),
  })
  const cookies = new Map()
  const forms = [{ prompt: 'login', login: 'ann', password: 'any' }, { prompt: 'consent' }]
  let url = new URL(`/auth?${query}`, issuer)
  while (url.pathname !== '/back') {
    const form = url.pathname.startsWith('/interaction/') && { method: 'POST', body: new URLSearchParams(forms.shift()) }
    const answer = await fetch(url, { ...form, redirect: 'manual', headers: { cookie: [...cookies.values()].join('; ') } })
    if (!answer.headers.has('location')) throw new Error(`${url}: ${answer.status} ${await answer.text()}`)
    for (const cookie of answer.headers.getSetCookie()) cookies.set(cookie.split('=')[0], cookie.split(';')[0])
    url = new URL(answer.headers.get('location'), issuer)
  }
  const grant = { grant_type: 'authorization_code', code: url.searchParams.get('code'), code_verifier: verifier }
  const answer = await fetch(`${issuer}/token`, { method: 'POST', body: new URLSearchParams({ ...client, ...grant, resource }) })
  if (!answer.ok) throw new Error(`${url}: ${await answer.text()}`)
  return answer.json()
}

const [own, other] = [await signIn('urn:likes'), await signIn('urn:other')]
console.log(JSON.stringify({ issuer, id: own.id_token, access: own.access_token, foreign: other.access_token }))
