// Reads, changes and writes XML, which exercises virtual functions, constructors and tables of entities.
#include "benchmarks.h"
#include "tinyxml2.h"

namespace {

constexpr const char* page =
    "<?xml version=\"1.0\"?><!-- a note --><shop open='true' rate=\"1.25\"><item id=\"7\" name=\"tea &amp; milk\">"
    "&lt;warm&gt; &#x41;&#246;</item><item id=\"-12\"/><![CDATA[ raw < text ]]><!KIND of page></shop>";

void BM_read(benchmark::State& state) {
  tinyxml2::XMLDocument document;
  state.take(std::uint64_t(document.Parse(page)));
  for (const tinyxml2::XMLElement* item = document.RootElement()->FirstChildElement("item"); item != nullptr;
       item = item->NextSiblingElement("item")) {
    state.take(std::uint64_t(item->IntAttribute("id")));
    if (item->GetText() != nullptr) state.take(item->GetText());
  }
  state.take(std::uint64_t(1000 * document.RootElement()->DoubleAttribute("rate")));
}
void BM_write(benchmark::State& state) {
  tinyxml2::XMLDocument document;
  document.Parse(page);
  tinyxml2::XMLPrinter printer;
  document.Print(&printer);
  state.take(printer.CStr());
}
void BM_build(benchmark::State& state) {
  tinyxml2::XMLDocument document;
  tinyxml2::XMLElement* root = document.NewElement("list");
  document.InsertFirstChild(root);
  for (int i = 0; i < 20; ++i) {
    tinyxml2::XMLElement* child = root->InsertNewChildElement("entry");
    child->SetAttribute("n", i * i);
    child->SetText(i % 3 == 0 ? "a \"quoted\" text" : "plain");
  }
  root->DeleteChild(root->FirstChild());
  tinyxml2::XMLPrinter compact(nullptr, true);
  document.Accept(&compact);
  state.take(compact.CStr());
}
void BM_errors(benchmark::State& state) {
  for (const char* text : {"<a><b></a>", "<a b=c/>", "", "<a>&unknown;</a>", "<a b='1' b2=\"2'/>"}) {
    tinyxml2::XMLDocument document;
    state.take(std::uint64_t(document.Parse(text)));
    state.take(document.ErrorStr());
  }
}

const Named all[] = {{"BM_read", BM_read}, {"BM_write", BM_write}, {"BM_build", BM_build}, {"BM_errors", BM_errors}};

}  // namespace

int main(int arguments, char** values) { return run_named(all, arguments, values); }
