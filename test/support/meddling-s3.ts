// Stands in for S3 on loopback, so that a test can drop, cut or hold single requests.
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { TestContext } from 'node:test';

export interface S3Request {
  readonly kind: string;
  /** A list has its prefix here. */
  readonly key: string;
}

/** `body` is the right reply. Returns true if it has taken the request over. */
export type Meddle = (request: S3Request, reply: ServerResponse, body: Buffer) => boolean | Promise<boolean>;

export function refuse(reply: ServerResponse, status: number, code: string): true {
  reply.writeHead(status).end(`<Error><Code>${code}</Code></Error>`);
  return true;
}

export class MeddlingS3 {
  /** The keys begin with the prefix of their address. */
  readonly objects = new Map<string, Buffer>();
  readonly requests: S3Request[] = [];
  meddle: Meddle = () => false;
  #port = 0;

  static async start(t: TestContext): Promise<MeddlingS3> {
    const s3 = new MeddlingS3();
    const server = createServer(async (asked, reply) => {
      const sent = await asked.toArray().catch(() => undefined);
      if (sent) await s3.#answer(asked.method ?? '', new URL(asked.url ?? '', 'http://s3'), Buffer.concat(sent), reply);
    }).listen(0, '127.0.0.1');
    t.after(() => server.close().closeAllConnections());
    await once(server, 'listening');
    s3.#port = (server.address() as AddressInfo).port;
    return s3;
  }

  addressOf(prefix: string): string {
    return `s3://backups/${prefix}?endpoint=http://127.0.0.1:${this.#port}`;
  }

  async #answer(method: string, { pathname, searchParams }: URL, sent: Buffer, reply: ServerResponse): Promise<void> {
    const kind = searchParams.has('list-type') ? 'LIST' : method;
    const key = searchParams.get('prefix') ?? pathname.slice('/backups/'.length);
    const body = kind === 'LIST' ? this.#page(key, searchParams) : this.objects.get(key);
    this.requests.push({ kind, key });
    if (await this.meddle({ kind, key }, reply, body ?? Buffer.alloc(0))) return;
    if (kind === 'PUT') this.objects.set(key, sent);
    if (kind === 'DELETE') this.objects.delete(key);
    if (kind === 'PUT' || kind === 'DELETE') reply.end();
    else if (body === undefined) refuse(reply, 404, 'NoSuchKey');
    else reply.end(body);
  }

  #page(prefix: string, query: URLSearchParams): Buffer {
    const after = query.get('continuation-token') ?? query.get('start-after') ?? '';
    const keys = [...this.objects.keys()].filter((key) => key.startsWith(prefix) && key > after).toSorted();
    const page = keys.slice(0, Number(query.get('max-keys')));
    const token = page.length < keys.length ? `<NextContinuationToken>${page.at(-1)}</NextContinuationToken>` : '';
    const rows = page.map(
      (key) => `<Contents><Key>${key}</Key><Size>${this.objects.get(key)?.length}</Size></Contents>`,
    );
    const head = `<IsTruncated>${token !== ''}</IsTruncated>${token}`;
    return Buffer.from(`<ListBucketResult>${head}${rows.join('')}</ListBucketResult>`);
  }
}
