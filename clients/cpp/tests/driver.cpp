// Carries out the commands of the vectors' runner on the header: one line of words in, one line of JSON out.
//
// test/processes/csharp/vectors-cpp.test.ts compiles it. A frame gets a buffer of its exact size, so that the address sanitizer
// notices a read past its end.
#include "../bluemarble_motion.hpp"

#include <cinttypes>
#include <cstdio>
#include <cstdlib>
#include <cstring>

namespace {

using namespace bluemarble;

// A thing stops when its time is over.
static_assert(predict(Thing{1, {0, 0}, 0, {100, -100}, 1500}, 1005).lon == -101);
static_assert(predict(Thing{1, {0, 0}, 0, {100, -100}, 1500}, 5005).lat == 150);

const char* nextWord() { return std::strtok(nullptr, " \n"); }

template <typename Number>
Number next() { return static_cast<Number>(std::atoll(nextWord())); }

Place nextPlace() { return {next<std::int32_t>(), next<std::int32_t>(), next<std::int32_t>()}; }

Velocity nextVelocity() { return {next<std::int16_t>(), next<std::int16_t>(), next<std::int16_t>()}; }

const char* word(bool flag) { return flag ? "true" : "false"; }

void print(Place place) {
    std::printf(R"("lat":%d,"lon":%d)", place.lat, place.lon);
    if (hasHeight(place)) std::printf(R"(,"up":%d)", place.up);
}

void print(Place place, Velocity velocity) {
    print(place);
    if (hasHeight(place)) std::printf(R"(,"rise":%d)", velocity.rise);
    if (velocity.riseCm) std::printf(R"(,"riseCm":%d)", *velocity.riseCm);
    std::printf(R"(,"north":%d,"east":%d})", velocity.north, velocity.east);
}

template <typename Bytes>
void printHex(const Bytes& bytes) {
    std::printf("\"");
    for (const auto byte : bytes) std::printf("%02x", static_cast<unsigned char>(byte));
    std::printf("\"");
}

void printFrame(const std::uint8_t* bytes, std::size_t size) {
    int count = 0;
    if (const auto tick = decodeTick(bytes, size)) {
        std::printf(R"({"kind":"tick","timeMs":%u,"avatars":[)", tick->timeMs);
        for (const Avatar avatar : tick->avatars) {
            std::printf(R"(%s{"player":%u,)", count++ > 0 ? "," : "", avatar.player);
            print(avatar.place, avatar.velocity);
        }
        std::printf("]}");
    } else if (const auto correction = decodeCorrection(bytes, size)) {
        const char* names[] = {"too-fast", "outside-region", "not-in-the-world", "moved", "blocked"};
        const char* name = names[static_cast<int>(correction->reason) - 1];
        std::printf(R"({"kind":"correction","sequence":%u,"reason":"%s",)", correction->sequence, name);
        print(correction->place);
        std::printf("}");
    } else if (const auto frame = decodeThings(bytes, size)) {
        std::printf(R"({"kind":"things","timeMs":%u,"isAll":%s,"isMore":%s,"things":[)", frame->timeMs, word(frame->isAll), word(frame->isMore));
        for (const Thing thing : frame->things) {
            std::printf(R"(%s{"thing":%u,"lastsMs":%u,)", count++ > 0 ? "," : "", thing.number, thing.lastsMs);
            if (!hasHeight(thing.place)) std::printf(R"("up":%d,)", thing.upCentimetres);
            print(thing.place, thing.velocity);
        }
        std::printf(R"(],"jsonHex":)");
        printHex(frame->json);
        std::printf("}");
    } else {
        std::printf("null");
    }
}

void decode(const char* hex) {
    const std::size_t size = hex == nullptr ? 0 : std::strlen(hex) / 2;
    auto* bytes = size == 0 ? nullptr : new std::uint8_t[size];
    for (std::size_t at = 0; at < size; ++at) {
        const char digits[] = {hex[2 * at], hex[2 * at + 1], 0};
        bytes[at] = static_cast<std::uint8_t>(std::strtoul(digits, nullptr, 16));
    }
    printFrame(bytes, size);
    delete[] bytes;
}

void carryOut(std::string_view command) {
    if (command == "decode") {
        decode(nextWord());
    } else if (command == "update") {
        const Update update{next<std::uint32_t>(), next<std::int64_t>(), nextPlace(), nextVelocity()};
        if (hasHeight(update.place)) printHex(encodeLevelUpdate(update));
        else printHex(encodeUpdate(update));
    } else if (command == "reckon") {
        const Place from = nextPlace();
        Velocity velocity = nextVelocity();
        if (const auto riseCm = next<std::int32_t>(); riseCm >= 0) velocity.riseCm = static_cast<std::uint16_t>(riseCm);
        std::printf("{");
        print(predict(from, velocity, next<std::uint32_t>()));
        std::printf("}");
    } else if (command == "clock") {
        RemoteClock clock;
        const char* before = "[";
        for (const char* time; (time = nextWord()) != nullptr; before = ",") {
            std::printf("%s%" PRId64, before, clock.localMs(static_cast<std::uint32_t>(std::atoll(time)), next<std::int64_t>()));
        }
        std::printf("]");
    }
}

}  // namespace

// With any argument it ends at once, which shows whether the sanitizers start on this machine.
int main(int count, char**) {
    static char line[65536];
    while (count == 1 && std::fgets(line, sizeof line, stdin) != nullptr) {
        carryOut(std::strtok(line, " \n"));
        std::printf("\n");
        std::fflush(stdout);
    }
}
