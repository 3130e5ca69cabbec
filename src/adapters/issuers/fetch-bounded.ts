// Fetches from another company's server, and reads only an answer of a bounded length.
//
// Every request to an issuer or to a store goes through it. The caller's signal bounds the time.
import { InvalidInputError } from '../../base/errors.ts';

const ANSWER_BYTES_MAX: number = 256 * 1024;

/** `openid-client` passes these. They are spelled out because that package is optional. */
interface Request {
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly redirect: 'manual';
  readonly body: unknown;
  readonly signal?: AbortSignal | undefined;
}

/** Throws `InvalidInputError` for an answer that is too long. */
export async function fetchBounded(
  url: string,
  { method, headers, redirect, body, signal }: Request,
  bytesMax: number = ANSWER_BYTES_MAX,
): Promise<Response> {
  const form = body instanceof URLSearchParams || typeof body === 'string' ? body : null;
  const response = await fetch(url, { method, headers, redirect, body: form, signal: signal ?? null });
  const parts: Uint8Array[] = [];
  let bytes = 0;
  for await (const part of response.body ?? []) {
    bytes += part.length;
    if (bytes > bytesMax) throw new InvalidInputError(`an answer of more than ${bytesMax} bytes`);
    parts.push(part);
  }
  const { status, statusText } = response;
  return new Response(bytes === 0 ? null : Buffer.concat(parts), { status, statusText, headers: response.headers });
}
