import { afterEach, expect, test, vi } from 'vitest'
import { closed, PostedSource } from '../client/src/posted-source'

afterEach(() => void vi.unstubAllGlobals())

const totals = '{"totals":{"猫\u2028":1}}'
const bytes = new TextEncoder().encode(`retry: 1000\n\nevent: totals\ndata: ${totals}\n\n:\n\nevent: totals\ndata: 2\n\nevent: totals\ndata: 3`)

/** Opens a source whose answer arrives in pieces of a size. */
function open(size: number, status = 200) {
  const body = new ReadableStream({
    start(stream) {
      for (let at = 0; at < bytes.length; at += size) stream.enqueue(bytes.slice(at, at + size))
      stream.close()
    },
  })
  vi.stubGlobal('fetch', async () => new Response(body, { status }))
  const source = new PostedSource('http://likes.example/totals/stream')
  const heard: string[] = []
  source.addEventListener('totals', (event) => heard.push((event as MessageEvent<string>).data))
  return { source, heard }
}

test.for([1, 7, 1000])('whole events arrive from pieces of %d bytes, and the end is an error', async (size) => {
  const { source, heard } = open(size)
  await new Promise<void>((done) => (source.onerror = done))
  expect([heard, source.readyState]).toEqual([[totals, '2'], closed])
})

test('a refusal is an error', async () => {
  const { source, heard } = open(1000, 503)
  await new Promise<void>((done) => (source.onerror = done))
  expect([heard, source.readyState]).toEqual([[], closed])
})

test('a closed source fires nothing', async () => {
  const { source, heard } = open(1000)
  source.onerror = () => heard.push('error')
  await new Promise((done) => source.addEventListener('totals', () => done(source.close())))
  await new Promise((done) => setTimeout(done))
  expect(heard).toEqual([totals])
})
