// Learns a bucket's region from Amazon's refusal, and keeps it for all later requests.
//
// `s3.ts` adds it to a client. The client's own `followRegionRedirects` forgets each region. It would send every upload
// to the wrong region first, with its body.
import type { S3Client, S3ServiceException } from '@aws-sdk/client-s3';

/** S3 answers with one of these if a request reaches another region, or is signed for one. */
const WRONG_REGION: readonly unknown[] = [301, 307, 400];
/** The region becomes a part of the host's name. */
const REGION = /^[a-z]+(?:-[a-z\d]+)+$/;

/** The client must read its region from `known`. A refused request is repeated once. */
export function followRegion(client: S3Client, known: { region: string }): void {
  client.middlewareStack.add(
    (next) => async (request) => {
      // Another request may learn the region while this one is under way.
      const asked = known.region;
      try {
        return await next(request);
      } catch (cause) {
        const { $response: response } = Object(cause) as Partial<S3ServiceException>;
        const named = response?.headers['x-amz-bucket-region'] ?? '';
        if (!WRONG_REGION.includes(response?.statusCode) || !REGION.test(named) || named === asked) throw cause;
        known.region = named;
        return next(request);
      }
    },
    { step: 'initialize' },
  );
}
