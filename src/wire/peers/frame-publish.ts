// The frames by which two nodes find out that one of them has missed a publish.
//
// `publish-fence.ts` sends them. Layout: a tag that no message has, the kind, the publish's number as a varint, and
// then a message, if there is one.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';

const PUBLISH = 0xfd;
const HEAD_BYTES_MAX = 10;
/** The sender's messages `need` the publish. The receiver answers that it `has` or `lacks` it. */
const KINDS = ['need', 'has', 'lacks'] as const;
const NO_MESSAGE = new Uint8Array(0);

export interface PublishFrame {
  readonly kind: (typeof KINDS)[number];
  readonly number: number;
  /** It may be empty. */
  readonly message: Uint8Array;
}

export function publishFrame(kind: PublishFrame['kind'], number: number, message: Uint8Array = NO_MESSAGE): Uint8Array {
  const writer = new ByteWriter(HEAD_BYTES_MAX + message.length);
  return writer.u8(PUBLISH).u8(KINDS.indexOf(kind)).varint(number).raw(message).finish();
}

/** Returns `undefined` for any other frame, and for an unreadable one. */
export function readPublishFrame(frame: Uint8Array): PublishFrame | undefined {
  if (frame[0] !== PUBLISH) return undefined;
  try {
    const reader = new ByteReader(frame, 1);
    const kind = KINDS[reader.u8()];
    return kind && { kind, number: reader.varint(), message: frame.subarray(reader.offset) };
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return undefined;
  }
}
