#include "workloads/runtime/agreement/group.h"

#include <gmock/gmock.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "workloads/runtime/agreement/record_file.h"
#include "workloads/runtime/agreement/testing.h"
#include "workloads/runtime/testing.h"

namespace {

using namespace workloads::agents;
using namespace workloads::agreement;
using namespace std::chrono_literals;

class Groups : public testing::Test {
 protected:
  std::vector<Group> join(System& system, bool with_files = false) const {
    std::vector<Group> groups;
    std::vector<Address> addresses;
    for (const Membership& member : members_of(4)) {
      groups.emplace_back(system, member, with_files ? folder_ + "/" + std::to_string(member.own) : "");
      addresses.push_back(groups.back().address());
    }
    for (const Group& group : groups) group.meet(addresses);
    return groups;
  }
  const workloads::TemporaryFolder temporary_;
  const std::string folder_ = temporary_.path;
};

TEST_F(Groups, DecideOnEveryValueInTheSameOrder) {
  System system;
  const std::vector<Group> groups = join(system);
  std::vector<std::string> values(40);
  for (std::size_t member = 0; member < 4; ++member) {
    system.spawn([&, member](Context& self) -> Agent {
      for (int i = 0; i < 10; ++i) {
        const std::string value = std::to_string(member) + ":" + std::to_string(i);
        const std::uint64_t index = co_await groups[member].propose(self, value, 60s);
        values.at(index) = value;
      }
    });
  }
  system.run();
  EXPECT_THAT(values, testing::Each(testing::Not("")));
  for (const Group& group : groups) {
    std::vector<std::string> read;
    system.spawn([&](Context& self) -> Agent {
      for (std::uint64_t index = 0; index < 40; ++index) {
        std::string value = co_await group.read(self, index, 60s);
        read.push_back(std::move(value));
      }
    });
    system.run();
    EXPECT_EQ(read, values);
  }
}

struct Colour {
  std::string name;
  int share = 0;
};

TEST_F(Groups, DecideOnValuesOfYourOwnTypes) {
  System system;
  const std::vector<Group> groups = join(system);
  std::optional<Colour> colour;
  system.spawn([&](Context& self) -> Agent {
    std::uint64_t index = co_await groups[0].propose(self, Colour{"a blue with a name that is long", 3}, 60s);
    colour = co_await groups[1].read<Colour>(self, index, 60s);
    index = co_await groups[0].propose(self, "text", 60s);
    const std::optional<Colour> none = co_await groups[1].read<Colour>(self, index, 60s);
    EXPECT_FALSE(none);
  });
  system.run();
  ASSERT_TRUE(colour);
  EXPECT_EQ(colour->name, "a blue with a name that is long");
  EXPECT_EQ(colour->share, 3);
}

// A member's address is published before the member knows the others' addresses.
TEST_F(Groups, AcceptProposalsBeforeTheyStart) {
  System system;
  std::vector<Group> groups;
  std::vector<Address> addresses;
  for (const Membership& member : members_of(4)) addresses.push_back(groups.emplace_back(system, member).address());
  system.spawn([&](Context& self) -> Agent {
    const std::uint64_t index = co_await groups[0].propose(self, "early", 60s);
    EXPECT_EQ(index, 0u);
  });
  for (const Group& group : groups) group.meet(addresses);
  system.run();
}

TEST_F(Groups, RestoreDecisionsFromFiles) {
  for (std::uint64_t turn = 0; turn < 3; ++turn) {
    System system;
    const std::vector<Group> groups = join(system, true);
    system.spawn([&](Context& self) -> Agent {
      const std::uint64_t index = co_await groups[turn].propose(self, std::to_string(turn), 60s);
      EXPECT_EQ(index, turn);
      const std::string first = co_await groups[3].read(self, 0, 60s);
      EXPECT_EQ(first, "0");
    });
    system.run();
    EXPECT_THROW(Group(system, members_of(4)[0], folder_ + "/0"), std::system_error) << "it is in use";
  }
}

// There are more decisions than a member keeps in memory. A member that lost its file gets them all from the others.
TEST_F(Groups, ReadOldDecisionsFromTheirFiles) {
  constexpr std::uint64_t count = 100;
  for (const bool is_restart : {false, true}) {
    System system;
    const std::vector<Group> groups = join(system, true);
    system.spawn([&](Context& self) -> Agent {
      for (std::uint64_t i = 0; i < count && !is_restart; ++i) {
        const std::uint64_t index = co_await groups[i % 4].propose(self, std::to_string(i), 60s);
        EXPECT_EQ(index, i);
      }
      for (const std::uint64_t index : {count - 1, std::uint64_t(0), count / 2}) {
        const std::string value = co_await groups[0].read(self, index, 60s);
        EXPECT_EQ(value, std::to_string(index));
      }
    });
    system.run();
    std::filesystem::remove(folder_ + "/0");
  }
}

TEST_F(Groups, ThrowWithoutAQuorum) {
  System system;
  const std::vector<Membership> members = members_of(4);
  const Group one(system, members[0]), two(system, members[1]);
  for (const Group& group : {one, two}) group.meet({one.address(), two.address(), nobody, nobody});
  std::string error_message;
  system.spawn([&](Context& self) -> Agent {
    try {
      co_await one.propose(self, "value", 300ms);
    } catch (const Undecided& e) {
      error_message = e.what();
    }
    EXPECT_THROW(co_await one.propose(self, std::string(value_bytes_max + 1, 'x')), std::invalid_argument);
  });
  system.run();
  EXPECT_THAT(error_message, testing::HasSubstr("more than two thirds"));
  EXPECT_THROW(Group(system, {}), std::invalid_argument);
}

TEST_F(Groups, DropATruncatedLastRecord) {
  const std::string path = folder_ + "/records";
  std::vector<std::string> read;
  const auto collect = [&](std::string_view record) { read.emplace_back(record); };
  {
    RecordFile file(path, collect);
    for (const char* text : {"one", "", "three"}) file.append(text);
  }
  std::filesystem::resize_file(path, std::filesystem::file_size(path) - 1);
  RecordFile(path, collect).append("four");
  const RecordFile again(path, collect);
  EXPECT_THAT(read, testing::ElementsAre("one", "", "one", "", "four"));
}

// Corrupts a byte in the length, checksum or payload of the second record, which starts at byte 19.
TEST_F(Groups, ReportADamagedRecordIfOthersFollow) {
  const std::string path = folder_ + "/records";
  std::vector<std::string> read;
  const auto collect = [&](std::string_view record) { read.emplace_back(record); };
  {
    RecordFile file(path, collect);
    for (const char* text : {"one", "two", "three"}) file.append(text);
  }
  const auto flip_bit = [&](std::uint64_t offset) {
    std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
    file.seekg(std::streamoff(offset));
    const int byte = file.get() ^ 64;
    file.seekp(std::streamoff(offset));
    file.put(char(byte));
  };
  for (const std::uint64_t offset : {19u, 26u, 27u, 35u}) {
    flip_bit(offset);
    std::string error_message;
    try {
      RecordFile(path, collect).append("four");
    } catch (const std::runtime_error& e) {
      error_message = e.what();
    }
    EXPECT_THAT(error_message, testing::HasSubstr(path + " is damaged at byte 19")) << offset;
    EXPECT_THAT(error_message, testing::HasSubstr("truncate -s 19 '" + path + "'")) << offset;
    flip_bit(offset);
  }
  read.clear();
  const RecordFile intact(path, collect);
  EXPECT_THAT(read, testing::ElementsAre("one", "two", "three"));
}

// A power failure can leave zeros in place of the second record, although the third was written. The file is opened
// by a relative path, and the suggested command is run from another folder.
TEST_F(Groups, SuggestARepairCommandIfRecordsFollowAGap) {
  const std::string path = std::filesystem::relative(folder_ + "/ann's records");
  std::vector<std::string> read;
  const auto collect = [&](std::string_view record) { read.emplace_back(record); };
  std::uint64_t second = 0, third = 0;
  {
    RecordFile file(path, collect);
    file.append("one");
    second = file.append("two");
    third = file.append("three");
  }
  {
    std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
    file.seekp(std::streamoff(second));
    file << std::string(third - second, '\0');
  }
  std::string error_message;
  try {
    RecordFile(path, collect).append("four");
  } catch (const std::runtime_error& e) {
    error_message = e.what();
  }
  const std::size_t command = error_message.find("truncate -s ");
  ASSERT_NE(command, std::string::npos) << error_message;
  ASSERT_EQ(std::system(("cd / && " + error_message.substr(command)).c_str()), 0) << error_message;
  read.clear();
  RecordFile(path, collect).append("four");
  const RecordFile again(path, collect);
  EXPECT_THAT(read, testing::ElementsAre("one", "one", "four"));
}

TEST_F(Groups, ReadARecordByOffset) {
  const std::string path = folder_ + "/records";
  std::vector<std::uint64_t> offsets;
  {
    RecordFile file(path, [](std::string_view) {});
    for (const char* text : {"one", "", "three"}) offsets.push_back(file.append(text));
    EXPECT_EQ(file.read(offsets[2]), "three");
  }
  std::vector<std::uint64_t> restored_offsets;
  const RecordFile again(path, [&](std::string_view, std::uint64_t offset) { restored_offsets.push_back(offset); });
  EXPECT_EQ(restored_offsets, offsets);
  EXPECT_EQ(again.read(offsets[0]), "one");
  EXPECT_THROW(again.read(offsets[1] + 1), std::system_error);
}

}  // namespace
