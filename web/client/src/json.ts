/** Writes plain data as JSON. It ignores `toJSON`, with which old libraries turn every array into a string. */
export function toJson(data: unknown): string {
  return JSON.stringify(data, function (this: Record<string, unknown>, name: string): unknown {
    return this[name]
  })
}
