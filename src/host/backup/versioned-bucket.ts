// Says what a bucket with versioning means for a studio, and what to do.
//
// `backup --to` and `backup --rehearse` print it. The key may not read the bucket's rules, so they can't see a remedy.

export const VERSIONED =
  'Warning: this bucket keeps old versions of its objects. So erased players stay in it, and it grows without end. ' +
  'Add a lifecycle rule that expires noncurrent versions after a day, and removes expired delete markers. ' +
  'Or use a bucket without versioning. If the bucket has such a rule already, ignore this warning.';
