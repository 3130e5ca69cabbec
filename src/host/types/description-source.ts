// Gets a world's description from a gateway, a world file, or the output of `bluemarble feature describe`.
//
// `write-types.ts` calls it. `codegen/read-description.ts` checks the description.
import { readGivenJson } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { DESCRIPTION_BYTES_MAX } from '../../services/calls/described-world.ts';

/** A gateway answers at once, but the link to it may be slow. */
const ANSWER_MS_MAX = 20_000;
/** Fits the longest description that gateways serve, saved as UTF-16 with one line per field. */
const FILE_BYTES_MAX: number = 16 * DESCRIPTION_BYTES_MAX;
const EXAMPLE = 'ws://127.0.0.1:7406';

/** `why` is the end of a sentence that begins with the address. */
export type Served =
  | { readonly kind: 'json'; readonly value: unknown }
  | { readonly kind: 'failed'; readonly why: string };

export function isAddress(source: string): boolean {
  return /^[a-z][a-z\d+.-]+:\/\//i.test(source);
}

/** Returns the URL of a gateway's description. Throws `StartError` if the address is invalid. */
export function descriptionUrl(address: string): string {
  const url = URL.parse(address.replace(/^ws/i, 'http'));
  if (url === null || !['http:', 'https:'].includes(url.protocol)) {
    throw new StartError(
      `"${address}" isn't the address of a gateway. Write it as wss://play.example.com or ${EXAMPLE}.`,
    );
  }
  return `${url.origin}${url.pathname.replace(/(?:\/v1\/(?:ws|calls))?\/?$/, '')}/v1/calls`;
}

export async function servedAt(url: string): Promise<Served> {
  try {
    const { ok, status, body } = await fetch(url, { signal: AbortSignal.timeout(ANSWER_MS_MAX) });
    if (!ok) {
      await body?.cancel();
      return { kind: 'failed', why: `answers with status ${status}` };
    }
    const decoder = new TextDecoder();
    let text = '';
    for await (const part of body ?? []) {
      text += decoder.decode(part, { stream: true });
      if (text.length > DESCRIPTION_BYTES_MAX) return { kind: 'failed', why: 'sends more than any description has' };
    }
    return { kind: 'json', value: JSON.parse(text) };
  } catch (cause) {
    if (cause instanceof SyntaxError) return { kind: 'failed', why: 'sends no JSON' };
    if (cause instanceof DOMException)
      return { kind: 'failed', why: `doesn't answer within ${ANSWER_MS_MAX / 1_000} s` };
    if (!(cause instanceof TypeError)) throw cause;
    const inner = cause.cause instanceof Error ? cause.cause : cause;
    return { kind: 'failed', why: `can't be reached (${'code' in inner ? String(inner.code) : inner.message})` };
  }
}

/** `file` is the absolute path, and `given` is what the user typed. Throws `StartError` with the fix. */
export async function describedIn(file: string, given: string): Promise<unknown> {
  if (/\.[cm]?[jt]s$/.test(file)) {
    const [{ readWorldFile }, { fileDescription }] = await Promise.all([
      import('../core/world-file.ts'),
      import('../code/call-answers.ts'),
    ]);
    return fileDescription(await readWorldFile(file, 'name your world file, or the address of a gateway'));
  }
  const found = readGivenJson(file, FILE_BYTES_MAX);
  if (found.kind === 'json') return found.value;
  if (found.kind === 'unreadable')
    throw new StartError(
      `${file} can't be read as JSON (${found.cause}). Write it again with \`bluemarble feature describe\`.`,
    );
  const cure = given.endsWith('.json')
    ? 'Write it with `bluemarble feature describe`.'
    : `If you mean a gateway, write its address as ${EXAMPLE}.`;
  throw new StartError(`There is no file ${file}. ${cure}`);
}
