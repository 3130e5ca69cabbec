// Reads JSON from a node's HTTP port, over connections that stay open.
//
// A supervisor reads every node's status up to once a second. With `fetch`, that took most of its processor time.
import { Agent, get } from 'node:http';

/** The agent closes an unused connection before the node does, also if the node announces a shorter time. */
const UNUSED_MS_MAX = 8_000;
const agent = new Agent({ keepAlive: true, timeout: UNUSED_MS_MAX });

/** Returns `undefined` if the server is gone, late, refuses, or sends anything but JSON. */
export function getJson(url: string, answerMs: number, authorization?: string): Promise<unknown> {
  if (!URL.canParse(url)) return Promise.resolve(undefined);
  return new Promise((resolve) => {
    const request = get(url, { agent, ...(authorization && { headers: { authorization } }) }, (response) => {
      let text = '';
      response.setEncoding('utf8');
      response.on('data', (part: string) => (text += part));
      response.on('end', () => end(response.statusCode === 200 ? parsed(text) : undefined));
      response.on('error', () => end(undefined));
    });
    const late = setTimeout(() => {
      resolve(undefined);
      request.destroy();
    }, answerMs);
    const end = (value: unknown): void => {
      clearTimeout(late);
      resolve(value);
    };
    request.on('error', () => end(undefined));
  });
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
