// Keeps a bucket's objects in S3, or in a service with the same API, through Amazon's client.
//
// The client finds its key in Amazon's usual ways, and tries each request three times. Only plain requests are used,
// because other services differ in conditional writes and in the newer checksums.
import { hash } from 'node:crypto';
import type * as S3 from '@aws-sdk/client-s3';
import type { BucketObject } from '../../runtime/ports.ts';
import { missingDriver } from '../node/keys/engine-tls.ts';
import { isBucketKey, type S3Address } from './address.ts';
import { followRegion } from './bucket-region.ts';
import { checkSize, type KeyRange, type ObjectStore } from './object-store.ts';
import { type RepeatOptions, Repeats } from './repeats.ts';

/** S3 lists at most so many keys in one reply. */
const PAGE_KEYS_MAX = 1_000;
const REMOVED_AT_ONCE = 8;
const CONNECT_MS_MAX = 3_000;
const SILENT_MS_MAX = 5_000;
/** A request's wait for a socket counts as connecting. So a restore gets more sockets than it has requests. */
const RESTORE_AGENT = { maxSockets: 512 };
const KEY_HELP = 'AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY';

interface Connection {
  readonly api: typeof S3;
  readonly client: S3.S3Client;
}

export class S3Store implements ObjectStore {
  hasShownVersions = false;
  readonly #address: S3Address;
  readonly #repeats: Repeats | undefined;
  #connection: Connection | undefined;

  /** With `repeats`, reads outlast a store or a connection that drops them. */
  constructor(address: S3Address, repeats?: RepeatOptions) {
    this.#address = address;
    this.#repeats = repeats && new Repeats(repeats, (cause) => this.explain(cause));
  }

  async put(key: string, bytes: Uint8Array, abortSignal: AbortSignal): Promise<void> {
    const { api, client } = await this.#connect();
    // The service checks the upload by this hash, and a bucket with Object Lock demands it.
    const object = { ...this.#named(key), Body: bytes, ContentMD5: hash('md5', bytes, 'base64') };
    await client.send(new api.PutObjectCommand(object), { abortSignal });
  }

  async get(key: string, abortSignal: AbortSignal): Promise<Uint8Array | undefined> {
    const connection = await this.#connect();
    return this.#read(() => this.#getOnce(connection, key, abortSignal), abortSignal);
  }

  async #getOnce({ api, client }: Connection, key: string, abortSignal: AbortSignal): Promise<Uint8Array | undefined> {
    try {
      const { Body, VersionId } = await client.send(new api.GetObjectCommand(this.#named(key)), { abortSignal });
      // An object from a time without versions has the version "null".
      if (VersionId && VersionId !== 'null') this.hasShownVersions = true;
      const chunks: Uint8Array[] = [];
      let bytes = 0;
      for await (const chunk of Body as AsyncIterable<Uint8Array>) {
        bytes += chunk.length;
        checkSize(key, bytes);
        chunks.push(chunk);
      }
      return Buffer.concat(chunks);
    } catch (cause) {
      if (cause instanceof api.NoSuchKey) return undefined;
      throw cause;
    }
  }

  async list({ prefix, after, countMax }: KeyRange, abortSignal: AbortSignal): Promise<readonly BucketObject[]> {
    const { api, client } = await this.#connect();
    const { bucket, prefix: base } = this.#address;
    const found: BucketObject[] = [];
    if (after > prefix && !after.startsWith(prefix)) return found;
    const start = justBefore(after);
    let from: Partial<S3.ListObjectsV2Request> = start > prefix ? { StartAfter: base + start } : {};
    while (found.length < countMax) {
      const MaxKeys = Math.min(PAGE_KEYS_MAX, countMax - found.length + 1);
      const request = { ...from, Bucket: bucket, Prefix: base + prefix, MaxKeys };
      const listOnce = async (): Promise<S3.ListObjectsV2Output> =>
        wholePage(await client.send(new api.ListObjectsV2Command(request), { abortSignal }));
      const page = await this.#read(listOnce, abortSignal);
      for (const { Key = '', Size = 0 } of page.Contents ?? []) {
        const key = Key.slice(base.length);
        if (isBucketKey(key) && key > after) found.push({ key, bytes: Size });
      }
      // A page may be short or empty although more follow.
      if (page.IsTruncated !== true) break;
      from = { ContinuationToken: page.NextContinuationToken };
    }
    return found.toSorted((a, b) => (a.key < b.key ? -1 : 1)).slice(0, countMax);
  }

  /** Not every service can remove many objects in one request, so each object gets its own. */
  async remove(keys: readonly string[], abortSignal: AbortSignal): Promise<void> {
    const { api, client } = await this.#connect();
    const removeOne = (key: string): Promise<unknown> =>
      client.send(new api.DeleteObjectCommand(this.#named(key)), { abortSignal }).then(
        ({ DeleteMarker, VersionId }) => (this.hasShownVersions ||= DeleteMarker === true && VersionId !== 'null'),
        (cause: Error) => {
          if (cause.name !== 'NoSuchKey') throw cause;
        },
      );
    for (let at = 0; at < keys.length; at += REMOVED_AT_ONCE) {
      await Promise.all(keys.slice(at, at + REMOVED_AT_ONCE).map(removeOne));
    }
  }

  close(): void {
    this.#connection?.client.destroy();
  }

  /** A service's own message may quote the request, so the text has only its code. */
  explain(cause: NodeJS.ErrnoException & Partial<S3.S3ServiceException>): string {
    // A node shows this reason without a key, so it leaves out the bucket's name.
    const status = cause.$metadata?.httpStatusCode;
    const code = (cause.code ?? cause.name).replace(/[^\w.]/g, '').slice(0, 64);
    if (code === 'CredentialsProviderError') return `the bucket needs a key: set ${KEY_HELP}`;
    if (code === 'ENOTFOUND') return "the bucket is away (ENOTFOUND): its name doesn't resolve, so check its address";
    if (status === undefined)
      return `the bucket is away (${code === 'Error' ? cause.message : code}): check its endpoint and the network`;
    if (status < 300) return `the bucket's reply broke off (${code})`;
    if (code === 'NoSuchBucket') return "the bucket doesn't exist: create it";
    if (code === 'RequestTimeTooSkewed') return "the bucket refuses this machine's time: set the clock";
    if (status === 507 || /quota|full/i.test(code)) return `the bucket is full (${code})`;
    if (status === 401 || status === 403 || /token/i.test(code)) {
      return `the bucket refuses the key (${code}): check ${KEY_HELP}, and the key's rights`;
    }
    if (status >= 500) return `the bucket is full or failing (${status} ${code})`;
    return `the bucket refuses the request (${status} ${code}): check its region and endpoint`;
  }

  #read<Value>(request: () => Promise<Value>, signal: AbortSignal): Promise<Value> {
    return this.#repeats?.run(request, signal) ?? request();
  }

  #named(key: string): { readonly Bucket: string; readonly Key: string } {
    return { Bucket: this.#address.bucket, Key: this.#address.prefix + key };
  }

  async #connect(): Promise<Connection> {
    if (this.#connection !== undefined) return this.#connection;
    const api = await import('@aws-sdk/client-s3').catch(missingDriver('@aws-sdk/client-s3', 'a backup in S3'));
    const { endpoint, region = process.env['AWS_REGION'] || 'us-east-1' } = this.#address;
    const known = { region };
    const agents = this.#repeats && { httpAgent: RESTORE_AGENT, httpsAgent: RESTORE_AGENT };
    const settings: S3.S3ClientConfig = {
      region: async () => known.region,
      ...(endpoint !== undefined && { endpoint, forcePathStyle: true }),
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
      requestHandler: { connectionTimeout: CONNECT_MS_MAX, socketTimeout: SILENT_MS_MAX, ...agents },
    };
    const client = new api.S3Client(settings);
    if (endpoint === undefined) followRegion(client, known);
    return (this.#connection ??= { api, client });
  }
}

/** The client reads an empty reply as an empty list. That would hide objects, and so change what a restore finds. */
function wholePage(page: S3.ListObjectsV2Output): S3.ListObjectsV2Output {
  const isEmptyReply = (page.IsTruncated ?? page.Name ?? page.KeyCount ?? page.Contents) === undefined;
  const lacksToken = page.IsTruncated === true && page.NextContinuationToken === undefined;
  if (isEmptyReply || lacksToken) throw new Error('a list was cut off');
  return page;
}

/** SeaweedFS skips a whole folder if a list starts after that folder's name. No key or folder has the returned name. */
function justBefore(key: string): string {
  return key.replace(/([^/])\/?$/, (_, last: string) => {
    return `${String.fromCharCode(last.charCodeAt(0) - 1).replace('/', '.')}~`;
  });
}
