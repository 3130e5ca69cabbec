// Reads the address of a bucket: a folder, or `s3://BUCKET/PREFIX?endpoint=URL&region=NAME`.
//
// The topology stores the address, and `status` prints it. So an address with a secret is refused, and never quoted.
import { resolve } from 'node:path';
import { isRemotePath } from '../../base/remote-path.ts';
import { StartError } from '../node/start-error.ts';

const SCHEME = /^[a-z][a-z\d+.-]+:\//i;
const BUCKET_NAME = /^[a-z\d][a-z\d._-]{1,61}[a-z\d]$/;
const KEY = /^[\w-][\w.-]*(?:\/[\w-][\w.-]*)*$/;
const EXAMPLE = 's3://my-bucket/my-game?region=eu-west-1';
const NO_SECRETS = 'Put its key into AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.';

export interface S3Address {
  readonly bucket: string;
  /** It is empty, or ends with a slash. */
  readonly prefix: string;
  /** Only a service other than Amazon's needs it. */
  readonly endpoint: string | undefined;
  readonly region: string | undefined;
}

/** Returns the address as a topology stores it, with an absolute folder. Throws `StartError` for a wrong one. */
export function bucketAddress(text: string): string {
  if (text.trim() === '') throw new StartError(`The backup's address is empty. Name a folder, or ${EXAMPLE}.`);
  const s3 = s3Address(text);
  if (s3 === undefined && isRemotePath(text))
    throw new StartError(`A backup can't use another machine's path. Mount that folder here, or name ${EXAMPLE}.`);
  if (s3 === undefined) return resolve(text);
  const { bucket, prefix, endpoint, region } = s3;
  const options = [endpoint && `endpoint=${endpoint}`, region && `region=${region}`].filter(Boolean).join('&');
  return `s3://${`${bucket}/${prefix}`.slice(0, -1)}${options && `?${options}`}`;
}

/** Returns `undefined` for a folder. Throws `StartError` for a wrong address. */
export function s3Address(text: string): S3Address | undefined {
  if (!SCHEME.test(text)) return undefined;
  if (text.includes('@')) throw new StartError(`A bucket's address may hold no secret. ${NO_SECRETS}`);
  const url = URL.parse(text);
  if (url?.protocol !== 's3:' || !BUCKET_NAME.test(url.host) || url.hash !== '') {
    throw new StartError(`The backup's address is neither a folder nor a bucket. Write a bucket like ${EXAMPLE}.`);
  }
  const { endpoint, region, ...others } = Object.fromEntries(url.searchParams);
  if (Object.keys(others).length > 0) {
    throw new StartError(`A bucket's address takes only the options endpoint and region. ${NO_SECRETS}`);
  }
  const path = url.pathname.replace(/^\/|\/$/g, '');
  if (path !== '' && !isBucketKey(path)) {
    throw new StartError(`The path in a bucket may have only letters, digits and . _ - /, as in ${EXAMPLE}.`);
  }
  if (region !== undefined && !/^[\w-]+$/.test(region)) {
    throw new StartError(`The bucket's region isn't a name. Write it as in ${EXAMPLE}.`);
  }
  return {
    bucket: url.host,
    prefix: path && `${path}/`,
    endpoint: endpoint === undefined ? undefined : checkedEndpoint(endpoint),
    region,
  };
}

/** Such a key means the same in S3 and in a folder, and can't leave that folder. */
export function isBucketKey(key: string): boolean {
  return KEY.test(key);
}

/** Returns whether deleting `outer` would also delete `inner`. */
export function isInside(inner: string, outer: string): boolean {
  return placeOf(inner).startsWith(placeOf(outer));
}

function placeOf(address: string): string {
  const s3 = s3Address(address);
  if (s3 === undefined) return `${address.replaceAll('\\', '/')}/`;
  return `${s3.endpoint ?? 's3'} ${s3.bucket}/${s3.prefix}`;
}

function checkedEndpoint(text: string): string {
  const url = URL.parse(text);
  if (url === null || !/^https?:$/.test(url.protocol) || url.search !== '' || !/^[\w./-]*$/.test(url.pathname)) {
    throw new StartError("The bucket's endpoint isn't a URL. Write it like endpoint=https://s3.example.com.");
  }
  return `${url.origin}${url.pathname.replace(/\/$/, '')}`;
}
