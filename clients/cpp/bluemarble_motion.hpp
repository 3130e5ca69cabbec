// BlueMarble's motion frames for C++17: reads ticks, corrections and things, writes updates, and predicts places.
//
// Copy this file into your game. It allocates nothing, throws nothing, and works with any byte order and alignment.
// A decoder returns nothing for a frame of another kind, of a wrong length, or with a place off the Earth.
// A decoded tick or things frame points into your buffer, so keep the buffer until you have read the frame.
// Source: docs/reference/motion.md. The vectors in clients/vectors test it.
//
//   if (auto tick = bluemarble::decodeTick(bytes, size)) {
//       const std::int64_t madeMs = clock.localMs(tick->timeMs, nowMs);
//       for (const bluemarble::Avatar avatar : tick->avatars) remember(avatar, madeMs);
//   }
#ifndef BLUEMARBLE_MOTION_HPP
#define BLUEMARBLE_MOTION_HPP

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace bluemarble {

inline constexpr std::int32_t latMax = 900'000'000;
inline constexpr std::int32_t lonMax = 1'800'000'000;
/// On a level, `y` is 0 at this `up`. A place there stays within `levelUpSpan` centimetres of it.
inline constexpr std::int32_t levelUp = 20'000'000;
inline constexpr std::int32_t levelUpSpan = 1'000'000;
inline constexpr std::int32_t flatUpMax = 10'000'000;

/// WGS84, in units of 1e-7 degree.
struct Place {
    std::int32_t lat;
    std::int32_t lon;
    /// In centimetres. It's 0 unless the place is on a level.
    std::int32_t up = 0;
};

/// In units of 1e-7 degree a second.
struct Velocity {
    std::int16_t north;
    std::int16_t east;
    /// In centimetres a second. Only a level has it.
    std::int16_t rise = 0;
    /// An avatar's rise or fall ends after this many centimetres.
    std::optional<std::uint16_t> riseCm = std::nullopt;
};

/// A player in sight, as of the tick's time. Your own player may be among them.
struct Avatar {
    std::uint32_t player;
    Place place;
    Velocity velocity;
};

/// A row with a place, as of the frame's arrival.
struct Thing {
    /// Valid on this connection, while the thing is in sight.
    std::uint32_t number;
    Place place;
    std::int32_t upCentimetres;
    Velocity velocity;
    /// The thing goes on for this long, and then stands.
    std::uint32_t lastsMs;
};

enum class CorrectionReason : std::uint8_t { tooFast = 1, outsideRegion = 2, notInTheWorld = 3, moved = 4, blocked = 5 };

/// The region refused the update `sequence`, and the player stands at `place`.
struct Correction {
    std::uint32_t sequence;
    Place place;
    CorrectionReason reason;
};

struct Update {
    /// One more with each update.
    std::uint32_t sequence;
    /// When the player was there, by any steady clock of yours.
    std::int64_t timeMs;
    Place place;
    Velocity velocity;
};

constexpr bool isOnEarth(Place place) noexcept {
    return place.lat >= -latMax && place.lat <= latMax && place.lon >= -lonMax && place.lon <= lonMax;
}

constexpr bool hasHeight(Place place) noexcept { return place.up > flatUpMax; }

namespace detail {

constexpr std::uint32_t u16(const std::uint8_t* at) noexcept { return std::uint32_t{at[0]} | std::uint32_t{at[1]} << 8; }

constexpr std::uint32_t u32(const std::uint8_t* at) noexcept { return u16(at) | u16(at + 2) << 16; }

// Before C++20, each compiler decides what a cast of a large unsigned number gives.
constexpr std::int32_t toSigned(std::uint32_t bits) noexcept {
    return static_cast<std::int32_t>(std::int64_t{bits ^ 0x8000'0000u} - 0x8000'0000LL);
}

constexpr std::int16_t i16(const std::uint8_t* at) noexcept { return static_cast<std::int16_t>(toSigned(u16(at) ^ 0x8000u) - 0x8000); }

constexpr std::int32_t i32(const std::uint8_t* at) noexcept { return toSigned(u32(at)); }

constexpr Place placeAt(const std::uint8_t* at, std::int32_t up) noexcept { return {i32(at), i32(at + 4), up > flatUpMax ? up : 0}; }

constexpr Velocity velocityAt(const std::uint8_t* at, const std::uint8_t* rise) noexcept {
    return {i16(at), i16(at + 2), rise == nullptr ? std::int16_t{0} : i16(rise)};
}

constexpr Avatar avatarAt(const std::uint8_t* at, std::size_t bytes) noexcept {
    const Place place = placeAt(at + 4, bytes > 16 ? i32(at + 16) : 0);
    if (!hasHeight(place)) return {u32(at), place, velocityAt(at + 12, nullptr)};
    return {u32(at), place, {i16(at + 12), i16(at + 14), i16(at + 20), static_cast<std::uint16_t>(u16(at + 22))}};
}

constexpr Thing thingAt(const std::uint8_t* at, std::size_t bytes) noexcept {
    const Place place = placeAt(at + 4, i32(at + 12));
    return {u32(at), place, i32(at + 12), velocityAt(at + 16, bytes > 22 && hasHeight(place) ? at + 22 : nullptr), u16(at + 20) * 10};
}

constexpr void write(std::uint8_t* at, std::int64_t number, int bytes) noexcept {
    for (int index = 0; index < bytes; ++index) at[index] = static_cast<std::uint8_t>(static_cast<std::uint64_t>(number) >> 8 * index & 0xff);
}

// C++ rounds a division towards zero, and the protocol rounds down.
constexpr std::int64_t floorDivided(std::int64_t number, std::int64_t by) noexcept { return number / by - (number % by < 0 ? 1 : 0); }

constexpr std::int32_t clamped(std::int64_t number, std::int32_t middle, std::int32_t span) noexcept {
    return number > middle + span ? middle + span : number < middle - span ? middle - span : static_cast<std::int32_t>(number);
}

/// The records of a frame, each read when you ask for it.
template <typename Record, Record (*read)(const std::uint8_t*, std::size_t) noexcept>
struct Records {
    struct Iterator {
        const std::uint8_t* at;
        std::size_t recordBytes;
        constexpr Record operator*() const noexcept { return read(at, recordBytes); }
        constexpr Iterator& operator++() noexcept {
            at += recordBytes;
            return *this;
        }
        constexpr bool operator!=(Iterator other) const noexcept { return at != other.at; }
    };

    const std::uint8_t* first;
    std::size_t count;
    std::size_t recordBytes;

    constexpr std::size_t size() const noexcept { return count; }
    constexpr Iterator begin() const noexcept { return {first, recordBytes}; }
    constexpr Iterator end() const noexcept { return {first + count * recordBytes, recordBytes}; }
};

template <typename List>
constexpr bool areOnEarth(List records) noexcept {
    for (const auto record : records) {
        if (!isOnEarth(record.place)) return false;
    }
    return true;
}

}  // namespace detail

struct Tick {
    /// The region's clock. `RemoteClock` turns it into yours.
    std::uint32_t timeMs;
    detail::Records<Avatar, detail::avatarAt> avatars;
};

struct Things {
    /// The gateway's clock.
    std::uint32_t timeMs;
    /// Forget all things first.
    bool isAll;
    /// The next frame goes on with the same.
    bool isMore;
    detail::Records<Thing, detail::thingAt> things;
    /// `rows` and `gone` as UTF-8, or empty. It isn't checked: if your parser refuses it, ignore the whole frame.
    std::string_view json;
};

constexpr std::optional<Tick> decodeTick(const std::uint8_t* bytes, std::size_t size) noexcept {
    if (size < 5 || (bytes[0] != 5 && bytes[0] != 8)) return std::nullopt;
    const std::size_t each = bytes[0] == 5 ? 16 : 24;
    if ((size - 5) % each != 0) return std::nullopt;
    const Tick tick{detail::u32(bytes + 1), {bytes + 5, (size - 5) / each, each}};
    if (!detail::areOnEarth(tick.avatars)) return std::nullopt;
    return tick;
}

constexpr std::optional<Correction> decodeCorrection(const std::uint8_t* bytes, std::size_t size) noexcept {
    const bool isOne = size == 14 ? bytes[0] == 3 : size == 18 && bytes[0] == 9;
    if (!isOne || bytes[13] < 1 || bytes[13] > 5) return std::nullopt;
    const Place place = detail::placeAt(bytes + 5, size == 14 ? 0 : detail::i32(bytes + 14));
    const Correction correction{detail::u32(bytes + 1), place, static_cast<CorrectionReason>(bytes[13])};
    if (!isOnEarth(correction.place)) return std::nullopt;
    return correction;
}

inline std::optional<Things> decodeThings(const std::uint8_t* bytes, std::size_t size) noexcept {
    if (size < 8 || (bytes[0] != 6 && bytes[0] != 10)) return std::nullopt;
    const std::size_t count = detail::u16(bytes + 6);
    const std::size_t each = bytes[0] == 6 ? 22 : 24;
    const std::size_t jsonAt = 8 + each * count;
    if (size < jsonAt) return std::nullopt;
    const std::string_view json(reinterpret_cast<const char*>(bytes + jsonAt), size - jsonAt);
    const Things frame{detail::u32(bytes + 1), (bytes[5] & 1) != 0, (bytes[5] & 2) != 0, {bytes + 8, count, each}, json};
    if (!detail::areOnEarth(frame.things)) return std::nullopt;
    return frame;
}

/// Send it as one binary message. A gateway closes the connection unless the place `isOnEarth`.
constexpr std::array<std::uint8_t, 21> encodeUpdate(const Update& update) noexcept {
    std::array<std::uint8_t, 21> frame{4};
    detail::write(&frame[1], update.sequence, 4);
    detail::write(&frame[5], update.timeMs, 4);
    detail::write(&frame[9], update.place.lat, 4);
    detail::write(&frame[13], update.place.lon, 4);
    detail::write(&frame[17], update.velocity.north, 2);
    detail::write(&frame[19], update.velocity.east, 2);
    return frame;
}

/// Send this in place of `encodeUpdate` if the place `hasHeight`.
constexpr std::array<std::uint8_t, 27> encodeLevelUpdate(const Update& update) noexcept {
    const auto flat = encodeUpdate(update);
    std::array<std::uint8_t, 27> frame{7};
    for (std::size_t at = 1; at < flat.size(); ++at) frame[at] = flat[at];
    detail::write(&frame[21], update.place.up, 4);
    detail::write(&frame[25], update.velocity.rise, 2);
    return frame;
}

/// Dead reckoning: the place that many milliseconds later. The region computes the same unit.
constexpr Place predict(Place from, Velocity velocity, std::uint32_t afterMs) noexcept {
    constexpr std::int64_t turn = std::int64_t{2} * lonMax;
    const std::int64_t lat = from.lat + detail::floorDivided(std::int64_t{velocity.north} * afterMs, 1000);
    std::int64_t lon = from.lon + detail::floorDivided(std::int64_t{velocity.east} * afterMs, 1000);
    if (velocity.east != 0) lon -= detail::floorDivided(lon + lonMax, turn) * turn;
    const std::int64_t risen = detail::floorDivided(std::int64_t{velocity.rise} * afterMs, 1000);
    const std::int64_t up = from.up + (velocity.riseCm ? detail::clamped(risen, 0, *velocity.riseCm) : risen);
    return {detail::clamped(lat, 0, latMax), static_cast<std::int32_t>(lon), hasHeight(from) ? detail::clamped(up, levelUp, levelUpSpan) : 0};
}

/// Where a thing is that many milliseconds after its frame arrived.
constexpr Place predict(const Thing& thing, std::uint32_t afterMs) noexcept {
    return predict(thing.place, thing.velocity, afterMs < thing.lastsMs ? afterMs : thing.lastsMs);
}

/// Turns the times of one region's ticks into your clock's. Make a new one after `position.entered`.
class RemoteClock {
public:
    /// When the region made a tick that arrives now. `nowMs` is of a steady clock.
    constexpr std::int64_t localMs(std::uint32_t timeMs, std::int64_t nowMs) noexcept {
        const std::uint32_t differenceMs = static_cast<std::uint32_t>(nowMs) - timeMs;
        if (isSet_) {
            const std::int64_t lateMs = detail::toSigned(differenceMs - leastMs_) - (nowMs - leastAtMs_) / 2000;
            if (lateMs > 0 && lateMs <= 500) return nowMs - lateMs;
        }
        isSet_ = true;
        leastMs_ = differenceMs;
        leastAtMs_ = nowMs;
        return nowMs;
    }

private:
    bool isSet_ = false;
    std::uint32_t leastMs_ = 0;
    std::int64_t leastAtMs_ = 0;
};

}  // namespace bluemarble

#endif
